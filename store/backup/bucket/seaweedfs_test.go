//go:build integration && campaign

package bucket

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/test/kit/tests3"
)

func TestSeaweedFSConforms(t *testing.T) {
	server, err := tests3.Start(t.Context())
	must(t, err)
	t.Cleanup(func() { must(t, server.Close()) })
	useService(t, "http://"+server.Addr)
	t.Setenv("AWS_REGION", "")

	// An answer lists at most 1,000 objects. These also lie beside the prefix of the next buckets.
	neighbour := open(t, tests3.Location+"/board-2", "")
	var objects []Object
	var uploads errgroup.Group
	uploads.SetLimit(8)
	for i := range 1001 {
		object := Object{Name: fmt.Sprintf("%04d", i), Size: 1}
		objects = append(objects, object)
		uploads.Go(func() error { return put(t, neighbour, object.Name, "x") })
	}
	must(t, uploads.Wait())
	conform(t, open(t, tests3.Location+"/board", ""))
	conform(t, open(t, tests3.Location+"/board", "passphrase"))
	wantList(t, neighbour, "", objects...)

	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := neighbour.List(canceled, ""); !errors.Is(err, context.Canceled) {
		t.Errorf("canceled List: %v", err)
	}
	if KeepsVersions(t.Context(), neighbour) {
		t.Error("a bucket without versioning gets the warning")
	}
	plain := neighbour.(*encrypted).Bucket.(*s3)
	must(t, plain.service.client().EnableVersioning(t.Context(), plain.bucket))
	putAndCompareTags(t, neighbour, "versioned", "x")
	if !KeepsVersions(t.Context(), neighbour) {
		t.Error("a bucket with versioning gets no warning")
	}

	wantKind(t, put(t, open(t, "s3://missing", ""), "object", "x"), ErrMisconfigured, "bucket does not exist")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "wrong")
	wantKind(t, put(t, open(t, tests3.Location, ""), "object", "x"), ErrMisconfigured, "access keys are wrong")
}
