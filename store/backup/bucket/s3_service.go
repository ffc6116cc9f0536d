package bucket

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"unicode"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
	"github.com/minio/minio-go/v7/pkg/signer"

	"github.com/placed-board/placed/internal/textfile"
)

// This file reads the AWS variables, and finds the address of a bucket.

// attempts is how often a request is sent if the network or the service fails.
const attempts = 3

// service is the way to one bucket. Requests name the bucket in their path, until the service wants it in the host.
type service struct {
	host          string // as in AWS_ENDPOINT_URL
	hasPath       bool   // the service answers below a path
	mayHaveBucket bool   // host begins with the bucket's name, perhaps by chance

	usual, virtual minio.Core // virtual names the bucket in the host
	useVirtual     atomic.Bool
}

// accessKeys sign requests.
type accessKeys struct{ id, secret, token string }

// variable returns an environment variable without what files and consoles leave around it.
func variable(name string) string { return textfile.TrimValue(os.Getenv(name)) }

func openService(bucket string, transport http.RoundTripper) (*service, error) {
	endpoint, err := url.Parse(cmp.Or(variable("AWS_ENDPOINT_URL_S3"), variable("AWS_ENDPOINT_URL")))
	if err != nil || endpoint.Host == "" || endpoint.User != nil || endpoint.RawQuery != "" ||
		endpoint.Scheme != "https" && endpoint.Scheme != "http" {
		return nil, errors.New("the address of the service is missing or wrong. " +
			"Set AWS_ENDPOINT_URL to it, such as https://s3.eu-central-1.amazonaws.com")
	}
	keys, err := readAccessKeys()
	if err != nil {
		return nil, err
	}
	// Some consoles show the address with the bucket's name at its end.
	path := strings.TrimSuffix(strings.TrimRight(endpoint.Path, "/"), "/"+bucket)
	transport = redirectsAfterUpload{strictNotFound{transport}}
	if path != "" {
		transport = belowPath{transport, path, keys}
	}
	connect := func(host string, lookup minio.BucketLookupType) (minio.Core, error) {
		client, err := minio.New(host, &minio.Options{
			Creds:        credentials.NewStaticV4(keys.id, keys.secret, keys.token),
			Secure:       endpoint.Scheme == "https",
			Region:       cmp.Or(variable("AWS_REGION"), variable("AWS_DEFAULT_REGION")), // or the client asks once
			BucketLookup: lookup,
			Transport:    transport,
			MaxRetries:   attempts,
		})
		return minio.Core{Client: client}, err
	}
	s := &service{host: strings.ToLower(endpoint.Host), hasPath: path != ""}
	shortHost := strings.TrimPrefix(s.host, bucket+".")
	s.mayHaveBucket = shortHost != s.host
	usualHost := s.host
	if s3utils.IsVirtualHostSupported(url.URL{Host: shortHost}, bucket) { // minio-go knows this service
		usualHost = shortHost
	}
	s.usual, err = connect(usualHost, minio.BucketLookupAuto)
	if err == nil {
		s.virtual, err = connect(shortHost, minio.BucketLookupDNS)
	}
	if err != nil {
		return nil, fmt.Errorf("AWS_ENDPOINT_URL: %w", err)
	}
	return s, nil
}

func readAccessKeys() (accessKeys, error) {
	keys := accessKeys{variable("AWS_ACCESS_KEY_ID"), variable("AWS_SECRET_ACCESS_KEY"), variable("AWS_SESSION_TOKEN")}
	switch {
	case keys.id == "" || keys.secret == "":
		return keys, errors.New("the access keys are missing. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	case strings.ContainsFunc(keys.id+keys.secret+keys.token, unicode.IsControl):
		return keys, errors.New("a key has a line break in it. " +
			"Check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN")
	}
	return keys, nil
}

func (s *service) client() minio.Core {
	if s.useVirtual.Load() {
		return s.virtual
	}
	return s.usual
}

// learnFrom reports whether the failure of a listing has shown that the bucket's name belongs in the host.
// The host's name alone cannot show that: a bucket "backup" may be at backup.example.org/backup.
func (s *service) learnFrom(listing error) bool {
	switch minio.ToErrorResponse(listing).Code {
	case "PathStyleDomainForbidden", "SecondLevelDomainForbidden": // Tencent's and Alibaba's
		return !s.useVirtual.Swap(true)
	case minio.NoSuchKey: // the service has found the bucket in the host, and taken the path for an object
		return s.mayHaveBucket && !s.useVirtual.Swap(true)
	}
	return false
}

// belowPath sends requests to a service whose address has a path, which minio-go cannot do.
type belowPath struct {
	http.RoundTripper
	path string
	keys accessKeys
}

// signedRegion finds the region in the header Authorization.
var signedRegion = regexp.MustCompile(`/\d{8}/([^/]*)/s3/aws4_request`)

// RoundTrip implements http.RoundTripper. It signs the request again, because the signature covers the whole path.
func (t belowPath) RoundTrip(r *http.Request) (*http.Response, error) {
	region := signedRegion.FindStringSubmatch(r.Header.Get("Authorization"))
	if region == nil || r.Response != nil { // a redirect has the path already
		return t.RoundTripper.RoundTrip(r)
	}
	r = r.Clone(r.Context())
	r.URL.Path = t.path + r.URL.Path
	r.URL.RawPath = s3utils.EncodePath(r.URL.Path)
	return t.RoundTripper.RoundTrip(signer.SignV4(*r, t.keys.id, t.keys.secret, t.keys.token, region[1]))
}
