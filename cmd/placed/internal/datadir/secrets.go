package datadir

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/placed-board/placed/transport/auth/secret"
)

// Files of secrets in the data directory, made at the first start and readable by their owner only.
const (
	AdminTokenFile   = "admin-token"
	MetricsTokenFile = "metrics-token"
	SessionKeyFile   = "session-key"
	JoinKeyFile      = "join-key"
	JoinCommandFile  = "join-command" // written at every start: the command, then a line that begins with "# " for each note
)

// AdminToken returns the operators' token: PLACED_ADMIN_TOKEN, or the one in the data directory, made when it is missing.
func AdminToken(dir string) (string, error) {
	return givenOrLoaded("PLACED_ADMIN_TOKEN", filepath.Join(dir, AdminTokenFile))
}

// MetricsToken returns the token that reads /metrics and nothing else: PLACED_METRICS_TOKEN, or the one in the data directory, made when
// it is missing. A node that may not write there has none: its metrics need the admin token.
func MetricsToken(dir string) (string, error) {
	path := filepath.Join(dir, MetricsTokenFile)
	token, err := givenOrLoaded("PLACED_METRICS_TOKEN", path)
	if _, statErr := os.Stat(path); err != nil && errors.Is(statErr, fs.ErrNotExist) {
		return "", nil
	}
	return token, err
}

// SessionKey returns the key that signs sessions: PLACED_SESSION_KEY (hexadecimal), or the one in the data directory.
func SessionKey(dir string) ([]byte, error) {
	text, err := givenOrLoaded("PLACED_SESSION_KEY", filepath.Join(dir, SessionKeyFile))
	if err != nil {
		return nil, err
	}
	key, err := hex.DecodeString(text)
	if err != nil {
		return nil, errors.New("the session key (PLACED_SESSION_KEY or " + filepath.Join(dir, SessionKeyFile) + ") is not hexadecimal")
	}
	return key, nil
}

// HasSessionKeyFile reports whether the data directory has a session key.
func HasSessionKeyFile(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, SessionKeyFile))
	return err == nil
}

// JoinKey returns the bytes of an owner's join secret, from the data directory. The file is made when it is missing.
func JoinKey(dir string) ([]byte, error) {
	text, err := secret.Load(filepath.Join(dir, JoinKeyFile))
	if err != nil {
		return nil, err
	}
	key := sha256.Sum256([]byte(text)) // the right length, whatever the file holds
	return key[:], nil
}

// givenOrLoaded returns a secret from the environment, else from its file.
func givenOrLoaded(variable, path string) (string, error) {
	if v := os.Getenv(variable); v != "" {
		return v, nil
	}
	return secret.Load(path)
}
