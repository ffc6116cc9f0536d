package bucket

import (
	"io"
	"net/http"
	"testing"
	"time"
)

// versioned answers like a bucket whose objects have this version. It refuses to show a setting that is empty.
func versioned(version, status, rule string) func(http.ResponseWriter, *http.Request) bool {
	return func(w http.ResponseWriter, r *http.Request) bool {
		switch query := r.URL.Query(); {
		case query.Has("versioning") && status != "":
			io.WriteString(w, "<VersioningConfiguration><Status>"+status+"</Status></VersioningConfiguration>")
		case query.Has("lifecycle") && rule != "":
			io.WriteString(w, "<LifecycleConfiguration><Rule>"+rule+"</Rule></LifecycleConfiguration>")
		case query.Has("versioning"), query.Has("lifecycle"):
			refuse(w, http.StatusForbidden, "AccessDenied", "")
		default:
			w.Header().Set("X-Amz-Version-Id", version)
			return false
		}
		return true
	}
}

const (
	enabled = "<Status>Enabled</Status>"
	expiry  = "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>"
)

// Erased names stay in old versions. But a warning that is wrong, or that nothing clears, teaches people to ignore it.
func TestKeepsVersions(t *testing.T) {
	for name, c := range map[string]struct {
		version, status, rule string
		want                  bool
	}{
		"no versioning":           {"", "", "", false},
		"the version null":        {"null", "", "", false},
		"versions, but suspended": {"v1", "Suspended", "", false},
		"versioning":              {"v1", "Enabled", "", true},
		"settings are hidden":     {"v1", "", "", true},
		"old versions expire":     {"v1", "Enabled", enabled + expiry, false},
		"they expire here":        {"v1", "", enabled + expiry + "<Filter><Prefix>board/</Prefix></Filter>", false},
		"they expire elsewhere":   {"v1", "Enabled", enabled + expiry + "<Filter><Prefix>b/</Prefix></Filter>", true},
		"the rule is off":         {"v1", "Enabled", "<Status>Disabled</Status>" + expiry, true},
		"another kind of rule":    {"v1", "Enabled", enabled + "<Expiration><Days>9</Days></Expiration>", true},
	} {
		f := newFakeS3(t)
		f.setHabit(versioned(c.version, c.status, c.rule))
		writer, reader := f.open(t, ""), f.open(t, "")
		must(t, put(t, writer, "object", "x"))
		wantContent(t, reader, "object", "x")
		if KeepsVersions(t.Context(), writer) != c.want || KeepsVersions(t.Context(), reader) != c.want {
			t.Errorf("%s: want %t after both a Put and a Get", name, c.want)
		}
	}
	if KeepsVersions(t.Context(), open(t, t.TempDir(), "")) {
		t.Error("a folder keeps versions")
	}
}

func TestR2KeepsNoVersions(t *testing.T) {
	f := newFakeS3(t)
	f.setHabit(versioned("v1", "", ""))
	t.Setenv("AWS_ENDPOINT_URL", "http://account.r2.cloudflarestorage.com")
	b := f.open(t, "")
	must(t, put(t, b, "object", "x"))
	if KeepsVersions(t.Context(), b) {
		t.Error("got a warning")
	}
}

func TestVersionsAreCheckedOnceADay(t *testing.T) {
	f := newFakeS3(t)
	f.setHabit(versioned("v1", "Enabled", ""))
	b := f.open(t, "").(*encrypted).Bucket.(*s3)
	must(t, put(t, b, "object", "x"))
	now := time.Now()
	b.keepsVersions(t.Context(), now)
	f.setHabit(versioned("v1", "Enabled", enabled+expiry))
	f.takeRequests()
	if !b.keepsVersions(t.Context(), now.Add(23*time.Hour)) || len(f.takeRequests()) > 0 {
		t.Error("the settings were read again on the same day")
	}
	if b.keepsVersions(t.Context(), now.Add(25*time.Hour)) {
		t.Error("the new rule was not noticed on the next day")
	}
}
