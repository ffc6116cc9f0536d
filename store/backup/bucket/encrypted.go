package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"filippo.io/age"
)

// The form of an age file with one X25519 recipient: https://age-encryption.org/v1.
const (
	ageMagic    = "age-encryption.org/v1\n"
	headerBytes = 184 // with the nonce
	chunkBytes  = 64 << 10
	tagBytes    = 16 // after each chunk; an empty file has one chunk
)

// encrypted stores each object as an age file, which `age -d -i encryption/KEY.age FILE` decrypts.
// Without a passphrase it passes objects through, and only checks that the location is not encrypted.
type encrypted struct {
	Bucket
	keys *keyring
}

// Put implements Bucket.
func (e *encrypted) Put(ctx context.Context, name string, r io.Reader, size int64) (string, error) {
	recipient, err := e.keys.recipient(ctx)
	if err != nil {
		return "", err
	}
	if e.keys.encrypts() {
		r, err = age.EncryptReader(&sizedReader{ctx, r, size}, recipient)
		if err != nil {
			return "", err
		}
		chunks := max(1, (size+chunkBytes-1)/chunkBytes)
		size += headerBytes + chunks*tagBytes
	}
	tag, err := e.Bucket.Put(ctx, name, r, size)
	if errors.Is(err, ErrOtherDisk) {
		e.keys.doubt()
	}
	return tag, err
}

// Get implements Bucket. It knows the keys of the last List.
func (e *encrypted) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	identities, err := e.keys.identities(ctx)
	if err != nil {
		return nil, err
	}
	body, err := e.Bucket.Get(ctx, name)
	if err != nil || !e.keys.encrypts() {
		return body, err
	}
	d := &decrypted{source: &notingReader{Reader: body}, Closer: body, name: name, location: e.String()}
	d.plain, err = age.Decrypt(d.source, identities...)
	if err == nil {
		return d, nil
	}
	body.Close()
	_, noMatch := errors.AsType[*age.NoIdentityMatchError](err)
	if noMatch || len(identities) == 0 {
		err = errors.New("its key under " + keyDir + " is missing or damaged, or has another passphrase. " +
			"Put the key back if you have a copy of it")
	}
	return nil, d.explain(err)
}

// List implements Bucket.
func (e *encrypted) List(ctx context.Context, prefix string) ([]Object, error) {
	objects, err := e.keys.list(ctx, prefix)
	if err != nil {
		return nil, err
	}
	objects = slices.DeleteFunc(objects, inKeyDir)
	if !e.keys.encrypts() {
		return objects, nil
	}
	for i, object := range objects {
		payload := object.Size - headerBytes
		chunks := (payload + chunkBytes + tagBytes - 1) / (chunkBytes + tagBytes)
		objects[i].Size = max(0, payload-chunks*tagBytes)
	}
	return objects, nil
}

// Delete implements Bucket.
func (e *encrypted) Delete(ctx context.Context, name string) error {
	if _, err := e.keys.identities(ctx); err != nil {
		return err
	}
	return e.Bucket.Delete(ctx, name)
}

// decrypted is the body of an encrypted object.
type decrypted struct {
	io.Closer
	source         *notingReader
	plain          io.Reader
	name, location string
}

// Read implements io.Reader.
func (d *decrypted) Read(p []byte) (int, error) {
	n, err := d.plain.Read(p)
	if err == nil || err == io.EOF {
		return n, err
	}
	return n, d.explain(err)
}

// explain turns an error of age into the failure of the download, if there was one. Otherwise it is damage.
func (d *decrypted) explain(err error) error {
	if d.source.failure != nil {
		return d.source.failure
	}
	return damaged(fmt.Errorf("cannot decrypt %s in %s: %w", d.name, d.location, notDamage(err)))
}

// notingReader notes why reading has failed, because age does not wrap all errors of its source.
type notingReader struct {
	io.Reader
	failure error
}

// Read implements io.Reader.
func (r *notingReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if err != nil && err != io.EOF {
		r.failure = err
	}
	return n, err
}
