package bucket

import (
	"bytes"
	"crypto/md5"
	"encoding/base64"
	"io"
	"os"
)

// bufferBytes is the largest upload that is held in memory. A larger one passes through a temporary file.
const bufferBytes = 1 << 20

// upload is the body of a request. It is read in advance, because a bucket with Object Lock wants its checksum in the
// header. Not every service accepts a checksum after the body. The client can then also send the body again.
type upload struct {
	content    io.Reader
	md5        string // in base64
	discard    func() // removes the temporary file
	noChecksum error  // why the temporary file failed. The upload then has no checksum, and one attempt.
}

// prepareUpload reads size bytes from r. It fails only if r does: a full disk must not stop the backup.
func prepareUpload(r io.Reader, size int64) (upload, error) {
	if size <= bufferBytes {
		data := make([]byte, size)
		_, err := io.ReadFull(r, data)
		sum := md5.Sum(data)
		encoded := base64.StdEncoding.EncodeToString(sum[:])
		return upload{content: bytes.NewReader(data), md5: encoded, discard: func() {}}, err
	}
	file, err := os.CreateTemp("", "placed-upload-")
	if err != nil {
		return upload{content: r, discard: func() {}, noChecksum: err}, nil
	}
	unnamed := os.Remove(file.Name()) == nil // so that a kill leaves nothing behind; Windows refuses it
	discard := func() {
		file.Close()
		if !unnamed {
			os.Remove(file.Name())
		}
	}
	body, err := spool(r, file)
	if err != nil {
		discard()
		return upload{}, err
	}
	body.discard = discard
	return body, nil
}

// spoolFile is the part of a file that spool needs.
type spoolFile interface {
	io.Writer
	io.ReaderAt
}

// spool copies r into an empty file. If the file takes only a part, the upload reads the rest from r.
func spool(r io.Reader, file spoolFile) (upload, error) {
	sum, buffer := md5.New(), make([]byte, chunkBytes)
	var size int64
	for {
		n, readErr := r.Read(buffer)
		if readErr != nil && readErr != io.EOF {
			return upload{}, readErr
		}
		if _, err := file.Write(buffer[:n]); err != nil {
			content := io.MultiReader(io.NewSectionReader(file, 0, size), bytes.NewReader(buffer[:n]), r)
			return upload{content: content, noChecksum: err}, nil
		}
		sum.Write(buffer[:n])
		size += int64(n)
		if readErr == io.EOF {
			encoded := base64.StdEncoding.EncodeToString(sum.Sum(nil))
			return upload{content: io.NewSectionReader(file, 0, size), md5: encoded}, nil
		}
	}
}
