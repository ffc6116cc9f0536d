package bucket

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"filippo.io/age"
)

// The errors of a passphrase that does not fit the location.
var (
	ErrWrongPassphrase = errors.New("the passphrase is wrong. Give the one with which this backup was made")
	ErrNeedsPassphrase = errors.New("the backup is encrypted. Give the file with its passphrase")
	ErrNotEncrypted    = errors.New("there are files, but no encryption key. " +
		"Leave out the passphrase, or choose an empty location for an encrypted backup")
)

const (
	// keyDir has the private keys, each encrypted with the passphrase and named after its public key.
	// So two servers that begin at the same time never overwrite each other's key.
	keyDir = "encryption/"
	// workFactor makes scrypt use 64 MiB, once for each key. The age tool uses 256 MiB, which a small server may not have.
	workFactor = 16
	// maxWorkFactor admits a key that the age tool has encrypted with a new passphrase.
	maxWorkFactor = 18
	// maxKeyBytes limits how much of a key's file is read.
	maxKeyBytes = 4096
)

// The sizes in an age file with one X25519 recipient: https://age-encryption.org/v1.
const (
	headerBytes = 184 // with the nonce
	chunkBytes  = 64 << 10
	tagBytes    = 16 // after each chunk; an empty file has one chunk
)

// encrypted stores each object as an age file, which `age -d -i encryption/KEY.age FILE` decrypts.
// Without a passphrase it passes objects through, and only checks that the location is not encrypted.
type encrypted struct {
	Bucket
	passphrase string
	workFactor int // of a new key

	mu      sync.Mutex // guards what follows
	checked bool       // the passphrase fitted at the last check
	stored  bool       // the location had keys[0] at the last check
	keys    []*age.X25519Identity
	sealed  []byte   // keys[0], encrypted; kept so that retries do not run scrypt again
	foreign []string // the names of keys that the passphrase does not open
}

// Put implements Bucket.
func (e *encrypted) Put(ctx context.Context, name string, r io.Reader, size int64) (string, error) {
	if _, err := e.check(ctx, false); err != nil {
		return "", err
	}
	if e.passphrase == "" {
		return e.Bucket.Put(ctx, name, r, size)
	}
	key, err := e.storeKey(ctx)
	if err != nil {
		return "", err
	}
	sealed, err := age.EncryptReader(&sizedReader{ctx, r, size}, key.Recipient())
	if err != nil {
		return "", err
	}
	chunks := max(1, (size+chunkBytes-1)/chunkBytes)
	return e.Bucket.Put(ctx, name, sealed, headerBytes+size+chunks*tagBytes)
}

// Get implements Bucket. Reading fails where an encrypted object is damaged. It knows the keys of the last List.
func (e *encrypted) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	keys, err := e.check(ctx, false)
	if err != nil {
		return nil, err
	}
	body, err := e.Bucket.Get(ctx, name)
	if err != nil || e.passphrase == "" {
		return body, err
	}
	var identities []age.Identity
	for _, key := range keys {
		identities = append(identities, key)
	}
	plain, err := age.Decrypt(body, identities...)
	if err != nil {
		body.Close()
		return nil, fmt.Errorf("cannot decrypt %s in %s: %w", name, e, err)
	}
	return struct {
		io.Reader
		io.Closer
	}{plain, body}, nil
}

// List implements Bucket. It also notices when somebody has deleted the key, which the next Put then stores again.
func (e *encrypted) List(ctx context.Context, prefix string) ([]Object, error) {
	if _, err := e.check(ctx, e.passphrase != ""); err != nil {
		return nil, err
	}
	objects, err := e.Bucket.List(ctx, prefix)
	if err != nil || e.passphrase == "" {
		return objects, err
	}
	for i, object := range objects {
		payload := object.Size - headerBytes
		chunks := (payload + chunkBytes + tagBytes - 1) / (chunkBytes + tagBytes)
		objects[i].Size = max(0, payload-chunks*tagBytes)
	}
	return slices.DeleteFunc(objects, isKey), nil
}

// Delete implements Bucket.
func (e *encrypted) Delete(ctx context.Context, name string) error {
	if _, err := e.check(ctx, false); err != nil {
		return err
	}
	return e.Bucket.Delete(ctx, name)
}

func isKey(o Object) bool { return strings.HasPrefix(o.Name, keyDir) }

func keyName(key *age.X25519Identity) string { return keyDir + key.Recipient().String() + ".age" }

// check makes sure that the passphrase fits the location, and returns the known keys.
// After a success, it asks the location only if again is set.
func (e *encrypted) check(ctx context.Context, again bool) ([]*age.X25519Identity, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.checked && !again {
		return e.keys, nil
	}
	e.checked = false
	objects, err := e.Bucket.List(ctx, keyDir)
	if err == nil && len(objects) == 0 && len(e.keys) == 0 && e.passphrase != "" {
		objects, err = e.Bucket.List(ctx, "")
	}
	if err != nil {
		return nil, err
	}
	if err := e.openKeys(ctx, objects); err != nil {
		return nil, fmt.Errorf("%s: %w", e, err)
	}
	e.checked = true
	e.stored = len(e.keys) > 0 && slices.ContainsFunc(objects, func(o Object) bool { return o.Name == keyName(e.keys[0]) })
	return e.keys, nil
}

// openKeys decrypts the new keys among the objects. It fails if there are objects, but the passphrase opens no key.
func (e *encrypted) openKeys(ctx context.Context, objects []Object) error {
	failure := ErrNotEncrypted
	for _, object := range objects {
		known := slices.ContainsFunc(e.keys, func(key *age.X25519Identity) bool { return keyName(key) == object.Name })
		switch {
		case known || !isKey(object):
		case e.passphrase == "":
			return ErrNeedsPassphrase
		case slices.Contains(e.foreign, object.Name):
			failure = ErrWrongPassphrase
		default:
			key, err := e.readKey(ctx, object.Name)
			if errors.Is(err, ErrWrongPassphrase) {
				e.foreign = append(e.foreign, object.Name)
			}
			if failure = err; err == nil {
				e.keys = append(e.keys, key)
			}
		}
	}
	if len(objects) > 0 && len(e.keys) == 0 {
		return failure
	}
	return nil
}

func (e *encrypted) readKey(ctx context.Context, name string) (*age.X25519Identity, error) {
	body, err := e.Bucket.Get(ctx, name)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	sealed, err := io.ReadAll(io.LimitReader(body, maxKeyBytes))
	if err != nil {
		return nil, err
	}
	identity, err := age.NewScryptIdentity(e.passphrase)
	if err != nil {
		return nil, err
	}
	identity.SetMaxWorkFactor(maxWorkFactor)
	plain, err := age.Decrypt(bytes.NewReader(sealed), identity)
	if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); wrong {
		return nil, ErrWrongPassphrase
	}
	var text []byte
	if err == nil {
		text, err = io.ReadAll(plain)
	}
	if err != nil {
		return nil, fmt.Errorf("the encryption key %s is damaged. Put back a copy of it, or choose an empty location (%w)", name, err)
	}
	return age.ParseX25519Identity(strings.TrimSpace(string(text)))
}

// storeKey makes sure that the location has the key for new objects, and returns that key.
func (e *encrypted) storeKey(ctx context.Context) (*age.X25519Identity, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.keys) == 0 {
		//lint:ignore SA1019 Release 0.4.0 could not restore copies that have a post-quantum key.
		key, err := age.GenerateX25519Identity()
		if err != nil {
			return nil, err
		}
		e.keys = append(e.keys, key)
	}
	key := e.keys[0]
	if e.stored {
		return key, nil
	}
	if e.sealed == nil {
		recipient, err := age.NewScryptRecipient(e.passphrase)
		if err != nil {
			return nil, err
		}
		recipient.SetWorkFactor(e.workFactor)
		sealed, err := age.EncryptReader(strings.NewReader(key.String()+"\n"), recipient)
		if err != nil {
			return nil, err
		}
		if e.sealed, err = io.ReadAll(sealed); err != nil {
			return nil, err
		}
	}
	_, err := e.Bucket.Put(ctx, keyName(key), bytes.NewReader(e.sealed), int64(len(e.sealed)))
	e.stored = err == nil
	return key, err
}
