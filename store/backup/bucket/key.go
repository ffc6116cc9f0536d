package bucket

import (
	"bytes"
	"errors"
	"io"
	"runtime/debug"
	"strings"

	"filippo.io/age"
)

// This file encrypts and decrypts the private keys with the passphrase.

const (
	// keyDir has the private keys, each encrypted with the passphrase and named after its public key.
	// So two servers that begin at the same time never overwrite each other's key.
	keyDir    = "encryption/"
	keySuffix = ".age"
	// workFactor makes scrypt use 64 MiB for a moment. The age tool uses 256 MiB, which a small server may not have.
	workFactor = 16
	// maxWorkFactor admits a key that the age tool has encrypted with a new passphrase.
	maxWorkFactor = 18
	// maxKeyBytes limits how much of a key's file is read.
	maxKeyBytes = 4096
)

// key is a private key that this process knows.
type key struct {
	identity *age.X25519Identity
	sealed   []byte // its file, kept so that storing it again does not run scrypt
	file     Object // as last stored or listed
	stored   bool   // the location has the file, as far as this process knows
}

func inKeyDir(o Object) bool { return strings.HasPrefix(o.Name, keyDir) }

func isKey(o Object) bool { return inKeyDir(o) && strings.HasSuffix(o.Name, keySuffix) }

// newKey makes a key, and encrypts it with the passphrase.
func newKey(passphrase string, workFactor int) (*key, error) {
	//lint:ignore SA1019 A key's file is named after its public key, and a post-quantum one is too long for that.
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		return nil, err
	}
	recipient, err := age.NewScryptRecipient(passphrase)
	if err != nil {
		return nil, err
	}
	recipient.SetWorkFactor(workFactor)
	defer makeRoomForScrypt()()
	sealing, err := age.EncryptReader(strings.NewReader(identity.String()+"\n"), recipient)
	if err != nil {
		return nil, err
	}
	sealed, err := io.ReadAll(sealing)
	if err != nil {
		return nil, err
	}
	name := keyDir + identity.Recipient().String() + keySuffix
	return &key{identity: identity, sealed: sealed, file: Object{Name: name, Size: int64(len(sealed))}}, nil
}

// unseal decrypts a key's file with the first spelling of the passphrase that fits.
// Any error but ErrWrongPassphrase means that the file is damaged.
func unseal(sealed []byte, spellings []string) (*age.X25519Identity, error) {
	for _, passphrase := range spellings {
		identity, err := unsealWith(sealed, passphrase)
		if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); !wrong {
			return identity, err
		}
	}
	return nil, ErrWrongPassphrase
}

func unsealWith(sealed []byte, passphrase string) (*age.X25519Identity, error) {
	identity, err := age.NewScryptIdentity(passphrase)
	if err != nil {
		return nil, err
	}
	identity.SetMaxWorkFactor(maxWorkFactor)
	defer makeRoomForScrypt()()
	plain, err := age.Decrypt(bytes.NewReader(sealed), identity)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(plain)
	if err != nil {
		return nil, err
	}
	return age.ParseX25519Identity(strings.TrimSpace(string(text)))
}

// makeRoomForScrypt returns unused memory to the system. Call the result afterwards, to return scrypt's own.
// Otherwise scrypt's memory would add to the garbage, and to that of its previous run.
func makeRoomForScrypt() (done func()) {
	debug.FreeOSMemory()
	return debug.FreeOSMemory
}
