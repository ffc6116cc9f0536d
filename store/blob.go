package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
)

// A blob is a file that is too large for a row, such as a logo. Its ID is a hash of its bytes, so it never changes. Blobs are never deleted.
// Its parts are the rows blob/<ID>/0, blob/<ID>/1 and so on, in a partition of claims. Only the last part is shorter than blobPartBytes.
const (
	// BlobBytesMax is the size of the largest blob. A larger one is refused.
	BlobBytesMax  = 8 << 20
	blobPartBytes = CommitRowBytesMax - 1 // each part begins with recordVersion, because a row cannot be empty
	blobIDBytes   = 16
)

// PutBlob stores a blob and returns its ID. After any error it can be called again.
func PutBlob(ctx context.Context, st CommitWriter, data []byte) (id string, _ error) {
	if len(data) > BlobBytesMax {
		return "", fmt.Errorf("store: a blob of %d bytes, at most %d: %w", len(data), BlobBytesMax, ErrInvalid)
	}
	id = BlobID(data)
	partition, _ := blobPartition(id)
	for n := range len(data)/blobPartBytes + 1 {
		part := data[n*blobPartBytes : min((n+1)*blobPartBytes, len(data))]
		row := Row{Key: blobKey(id, n), Value: slices.Concat([]byte{recordVersion}, part)}
		if _, err := st.Commit(ctx, &Commit{Partition: partition, Rows: []Row{row}}); err != nil { // a row that exists has the same bytes
			return "", fmt.Errorf("store: write blob %s: %w", id, err)
		}
	}
	return id, nil
}

// ReadBlob returns a blob. The error wraps ErrNotFound if id is malformed or unknown, or if PutBlob has not finished.
func ReadBlob(ctx context.Context, st RowReader, id string) (data []byte, _ error) {
	partition, err := blobPartition(id)
	for n := 0; err == nil && len(data) == n*blobPartBytes; n++ {
		var value []byte
		if value, err = st.Row(ctx, partition, blobKey(id, n)); err == nil {
			d := decoder{b: value}
			d.version("blob")
			data, err = append(data, d.b...), d.err
		}
	}
	if err == nil && BlobID(data) != id {
		err = ErrCorrupt
	}
	if err != nil {
		return nil, fmt.Errorf("store: read blob %.40q: %w", id, err)
	}
	return data, nil
}

// BlobID returns the ID that PutBlob gives a blob.
func BlobID(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:blobIDBytes])
}

func blobKey(id string, part int) string { return fmt.Sprintf("%s%s/%d", BlobPrefix, id, part) }

func blobPartition(id string) (Partition, error) {
	raw, err := hex.DecodeString(id)
	if err != nil || len(raw) != blobIDBytes {
		return Partition{}, ErrNotFound
	}
	return Claims(raw[0]), nil
}
