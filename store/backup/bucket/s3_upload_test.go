package bucket

import (
	"bytes"
	"crypto/rand"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"
)

func useTempDir(t *testing.T, dir string) {
	t.Setenv("TMPDIR", dir)
	t.Setenv("TMP", dir)
}

func TestLockedBucketConforms(t *testing.T) {
	temp := t.TempDir()
	useTempDir(t, temp)
	conform(t, newFakeS3(t).open(t, ""))
	conform(t, newFakeS3(t).open(t, "passphrase"))
	if left, err := os.ReadDir(temp); err != nil || len(left) > 0 {
		t.Errorf("the uploads have left %v, %v", left, err)
	}
}

// Some services answer 503 routinely. That must not cost a whole copy.
func TestLargeUploadIsSentAgain(t *testing.T) {
	f := newFakeS3(t)
	refused := false
	f.setHabit(func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodPut || refused {
			return false
		}
		refused = true
		refuse(w, http.StatusServiceUnavailable, "SlowDown", "")
		return true
	})
	b, content := f.open(t, ""), strings.Repeat(rand.Text(), bufferBytes/20)
	must(t, put(t, b, "large", content))
	wantContent(t, b, "large", content)
}

// A container may have no folder for temporary files. Only a bucket with Object Lock needs one.
func TestUploadWithoutATemporaryFile(t *testing.T) {
	useTempDir(t, filepath.Join(t.TempDir(), "missing"))
	f, content := newFakeS3(t), strings.Repeat("x", bufferBytes+1)
	b := f.open(t, "")
	wantError(t, put(t, b, "large", content), "TMPDIR")
	f.setHabit(func(_ http.ResponseWriter, r *http.Request) bool { return r.Method == http.MethodPut })
	must(t, put(t, b, "large", content))
}

// smallDisk is a file that fills its disk in the middle of a write.
type smallDisk struct {
	data []byte
	room int
}

func (d *smallDisk) Write(p []byte) (int, error) {
	n := min(len(p), d.room-len(d.data))
	d.data = append(d.data, p[:n]...)
	if n < len(p) {
		return n, syscall.ENOSPC
	}
	return n, nil
}

func (d *smallDisk) ReadAt(p []byte, at int64) (int, error) {
	return bytes.NewReader(d.data).ReadAt(p, at)
}

// Operators need the backup most when the disk is full.
func TestUploadSurvivesAFullDisk(t *testing.T) {
	content := make([]byte, 3*chunkBytes+5)
	rand.Read(content)
	for _, room := range []int{0, 1, chunkBytes, chunkBytes + 7, len(content) - 1, len(content)} {
		body, err := spool(iotest.DataErrReader(bytes.NewReader(content)), &smallDisk{room: room})
		must(t, err)
		sent, err := io.ReadAll(body.content)
		if err != nil || !bytes.Equal(sent, content) || (body.md5 != "") != (room == len(content)) {
			t.Errorf("room for %d bytes: sent %d bytes with the checksum %q, %v", room, len(sent), body.md5, err)
		}
	}
}
