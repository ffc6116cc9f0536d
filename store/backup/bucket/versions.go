package bucket

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/lifecycle"
)

// VersionsWarning tells operators what it means that KeepsVersions is true.
const VersionsWarning = "the backup's bucket keeps deleted versions, so erased names stay there, " +
	"and it keeps growing. Turn its versioning off, or add a lifecycle rule that deletes old versions after a day"

const (
	// versionsTimeout bounds the questions about a bucket's settings. After it, they count as unanswered.
	versionsTimeout = 10 * time.Second
	// versionsAnsweredFor and versionsUnansweredFor are the times until the questions are asked again.
	versionsAnsweredFor   = 24 * time.Hour
	versionsUnansweredFor = time.Hour
)

// KeepsVersions reports whether a bucket from Open keeps deleted objects, and has no rule that removes them later.
// It sends no request until a Put or a Get has shown a version. Then it reads the bucket's settings, once a day.
// If the access keys may not read them, the version alone decides.
func KeepsVersions(ctx context.Context, b Bucket) bool {
	if e, ok := b.(*encrypted); ok {
		b = e.Bucket
	}
	s, ok := b.(*s3)
	return ok && s.keepsVersions(ctx, time.Now())
}

// versionWatch is what is known about a bucket's versioning.
type versionWatch struct {
	seen atomic.Bool // the last upload had a version, or a download since then

	mu       sync.Mutex // guards what follows
	harmless bool       // the settings say that deleted objects do not stay
	askAt    time.Time
}

// isVersion reports whether an object has a version. Without versioning, it has none or "null".
func isVersion(id string) bool { return id != "" && id != "null" }

func (s *s3) keepsVersions(ctx context.Context, now time.Time) bool {
	w := &s.versions
	// Cloudflare R2 names a version for each upload, but keeps none.
	if !w.seen.Load() || strings.HasSuffix(s.service.host, ".r2.cloudflarestorage.com") {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if now.Before(w.askAt) {
		return !w.harmless
	}
	harmless, err := s.removesVersions(ctx)
	status := minio.ToErrorResponse(err).StatusCode
	refused := status/100 == 4 && status != http.StatusTooManyRequests || status == http.StatusNotImplemented
	switch {
	case ctx.Err() != nil:
		return !w.askAt.IsZero() && !w.harmless
	case err == nil || refused:
		w.harmless, w.askAt = harmless, now.Add(versionsAnsweredFor)
	default:
		w.askAt = now.Add(versionsUnansweredFor)
	}
	return !w.harmless
}

// removesVersions reports whether the bucket's versioning is off, or a lifecycle rule deletes the old versions.
func (s *s3) removesVersions(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, versionsTimeout)
	defer cancel()
	versioning, err := s.service.client().GetBucketVersioning(ctx, s.bucket)
	if err == nil && !versioning.Enabled() {
		return true, nil
	}
	rules, err := s.service.client().GetBucketLifecycle(ctx, s.bucket)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(rules.Rules, s.expiresVersions), nil
}

// expiresVersions reports whether a rule deletes the old versions of all objects under the prefix.
func (s *s3) expiresVersions(rule lifecycle.Rule) bool {
	filter, expiry := rule.RuleFilter, rule.NoncurrentVersionExpiration
	bySize := filter.ObjectSizeLessThan > 0 || filter.ObjectSizeGreaterThan > 0
	onlySome := bySize || !filter.Tag.IsEmpty() || !filter.And.IsEmpty()
	covers := strings.HasPrefix(s.prefix, rule.Prefix) && strings.HasPrefix(s.prefix, filter.Prefix)
	expires := expiry.NoncurrentDays > 0 && expiry.NewerNoncurrentVersions == 0
	return rule.Status == "Enabled" && covers && !onlySome && expires
}
