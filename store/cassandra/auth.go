package cassandra

import (
	"fmt"

	"github.com/gocql/gocql"
)

// Cassandra's authenticators that take the role from the client's certificate. The driver knows neither.
const (
	certificateOnly       = "org.apache.cassandra.auth.MutualTlsAuthenticator"
	certificateOrPassword = "org.apache.cassandra.auth.MutualTlsWithPasswordFallbackAuthenticator"
)

// authenticator logs in with a certificate or a password.
type authenticator struct {
	gocql.PasswordAuthenticator

	hasCertificate bool
}

func (c *Config) authenticator() authenticator {
	return authenticator{
		PasswordAuthenticator: gocql.PasswordAuthenticator{Username: c.Username, Password: c.Password},
		hasCertificate:        c.TLSCertFile != "",
	}
}

// Challenge implements gocql.Authenticator. The challenge is the Java class of the host's authenticator.
func (a authenticator) Challenge(challenge []byte) ([]byte, gocql.Authenticator, error) {
	class, password := string(challenge), a.PasswordAuthenticator
	byCertificate := class == certificateOnly || (class == certificateOrPassword && a.Username == "")
	switch {
	case byCertificate && a.hasCertificate:
		return []byte{}, nil, nil // the host ignores the response
	case class == certificateOnly:
		return nil, nil, fmt.Errorf("certificate required (using %q)", class)
	case a.Username == "":
		return nil, nil, fmt.Errorf("authentication required (using %q)", class)
	case class == certificateOrPassword:
		password.AllowedAuthenticators = []string{class} // the driver refuses classes that it does not know
	}
	return password.Challenge(challenge)
}
