// Package tests3 runs SeaweedFS, a real S3 server, on loopback. `.ci/deps s3` installs it.
package tests3

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/placed-board/placed/test/kit/testprocess"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// Location is the bucket that Start creates.
const Location = "s3://" + bucket

const (
	bucket       = "backups"
	keyID        = "test-key"
	secret       = "test-secret"
	startTimeout = 3 * time.Minute
)

// Server is a running SeaweedFS.
type Server struct {
	Addr string // host:port

	process *testprocess.Process
	dir     string
	ports   []int
}

// Env returns the variables with which a client uses the S3 server at a URL. They override those of the developer.
func Env(url string) map[string]string {
	return map[string]string{
		"AWS_ENDPOINT_URL": url, "AWS_ENDPOINT_URL_S3": "", "AWS_REGION": "us-east-1",
		"AWS_ACCESS_KEY_ID": keyID, "AWS_SECRET_ACCESS_KEY": secret, "AWS_SESSION_TOKEN": "",
	}
}

// Start starts a server in a temporary folder, and waits until it can store an object.
func Start(ctx context.Context) (*Server, error) {
	program, err := testprogram.Find("weed")
	if err != nil {
		return nil, errors.New("SeaweedFS is missing: run .ci/deps s3")
	}
	args := []string{
		"server", "-s3", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.peers=none",
		"-s3.port.iceberg=0", "-dir=.", "-volume.max=100", "-volume.minFreeSpace=100MiB",
	}
	s := &Server{}
	var listeners []net.Listener // held together, so that the ports differ
	const portFlags = "master.port master.port.grpc volume.port volume.port.grpc filer.port filer.port.grpc s3.port.grpc s3.port"
	for flag := range strings.FieldsSeq(portFlags) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		port := l.Addr().(*net.TCPAddr).Port
		listeners, s.ports, s.Addr = append(listeners, l), append(s.ports, port), l.Addr().String() // S3's port is the last
		args = append(args, fmt.Sprintf("-%s=%d", flag, port))
	}
	for _, l := range listeners {
		l.Close()
	}
	if s.dir, err = os.MkdirTemp("", "seaweedfs-"); err != nil {
		return nil, err
	}
	cmd := exec.Command(program, append([]string{"-logtostderr"}, args...)...)
	cmd.Dir = s.dir
	cmd.Env = []string{
		"HOME=" + s.dir,
		"AWS_ACCESS_KEY_ID=" + keyID,
		"AWS_SECRET_ACCESS_KEY=" + secret,
		"AWS_EC2_METADATA_DISABLED=true",
	}
	s.process, err = testprocess.Launch(cmd)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(s.dir))
	}
	if err := s.createBucket(ctx); err != nil {
		return nil, fmt.Errorf("start SeaweedFS: %w", errors.Join(err, s.Close()))
	}
	return s, nil
}

func (s *Server) createBucket(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	client, err := minio.New(s.Addr, &minio.Options{Creds: credentials.NewStaticV4(keyID, secret, ""), Region: "us-east-1", MaxRetries: 1})
	if err != nil {
		return err
	}
	var makeErr, putErr error
	err = s.process.Await(ctx, startTimeout, "the bucket to store an object", func(ctx context.Context) bool {
		makeErr = client.MakeBucket(ctx, bucket, minio.MakeBucketOptions{}) // fails if it exists
		_, putErr = client.PutObject(ctx, bucket, "ready", strings.NewReader("?"), 1, minio.PutObjectOptions{})
		return putErr == nil
	})
	if err != nil {
		return errors.Join(makeErr, putErr, err)
	}
	return client.RemoveObject(ctx, bucket, "ready", minio.RemoveObjectOptions{})
}

// Close ends the server and removes its data.
func (s *Server) Close() error {
	err := s.process.Kill()
	for _, port := range s.ports {
		sockets, _ := filepath.Glob(fmt.Sprintf("/tmp/seaweedfs-*-%d.sock", port)) // no flag moves all of them
		for _, path := range sockets {
			err = errors.Join(err, os.Remove(path))
		}
	}
	return errors.Join(err, os.RemoveAll(s.dir))
}
