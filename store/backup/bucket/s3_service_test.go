package bucket

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
)

// Each form in which a provider shows its address must lead to the bucket.
func TestEndpoints(t *testing.T) {
	for _, c := range []struct{ endpoint, host, root string }{
		{"http://s3.test", "s3.test", "/backups/"},
		{"http://s3.test/backups", "s3.test", "/backups/"},
		{"http://s3.test/storage/v1/s3/", "s3.test", "/storage/v1/s3/backups/"},
		{"http://s3.test/storage/backups", "s3.test", "/storage/backups/"},
		{"http://backups.club.test", "backups.club.test", "/backups/"}, // the same name by chance
		{"http://backups.s3.test:9000", "backups.s3.test:9000", "/"},
		{"http://cos.test", "backups.cos.test", "/"},
		{"http://backups.storage.googleapis.com", "backups.storage.googleapis.com", "/"},
	} {
		for _, region := range []string{"", "eu-west-3"} {
			t.Run(c.endpoint+","+region, func(t *testing.T) {
				f := newFakeS3(t)
				f.root = c.root
				f.setHabit(func(w http.ResponseWriter, r *http.Request) bool {
					switch {
					case r.Host != c.host:
						refuse(w, http.StatusForbidden, "PathStyleDomainForbidden", "")
					case !isSigned(r):
						refuse(w, http.StatusForbidden, "SignatureDoesNotMatch", "")
					default:
						return false
					}
					return true
				})
				t.Setenv("AWS_ENDPOINT_URL", c.endpoint)
				t.Setenv("AWS_REGION", region)
				b := f.open(t, "")
				must(t, put(t, b, "ü +%", "content"))
				wantList(t, b, "", Object{Name: "ü +%", Size: 7})
				wantContent(t, b, "ü +%", "content")
				if f.objects["board/ü +%"] == nil {
					t.Errorf("the object has another name. Requests: %q", f.takeRequests())
				}
				must(t, b.Delete(t.Context(), "ü +%"))
			})
		}
	}
}

var authorization = regexp.MustCompile(`Credential=test-key/([^,]+), ?SignedHeaders=([^,]+), ?Signature=(\w+)`)

// isSigned checks a request as a service does, by AWS Signature Version 4.
func isSigned(r *http.Request) bool {
	match := authorization.FindStringSubmatch(r.Header.Get("Authorization"))
	if match == nil {
		return false
	}
	scope, headers, signature := match[1], match[2], match[3]
	r.Header.Set("Host", r.Host)
	lines := []string{r.Method, r.URL.EscapedPath(), strings.ReplaceAll(r.URL.Query().Encode(), "+", "%20")}
	for name := range strings.SplitSeq(headers, ";") {
		lines = append(lines, name+":"+r.Header.Get(name))
	}
	lines = append(lines, "", headers, r.Header.Get("X-Amz-Content-Sha256"))
	request := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	text := fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", r.Header.Get("X-Amz-Date"), scope, request)
	key := []byte("AWS4test-secret")
	for _, part := range append(strings.Split(scope, "/"), text) {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(part))
		key = mac.Sum(nil)
	}
	return signature == fmt.Sprintf("%x", key)
}

// Secrets from files end in a line break, and Docker keeps the quotes of an environment file.
func TestVariablesAsPeopleSaveThem(t *testing.T) {
	f := newFakeS3(t)
	t.Setenv("AWS_ENDPOINT_URL_S3", " ")
	t.Setenv("AWS_ENDPOINT_URL", `"http://s3.test/" `)
	t.Setenv("AWS_ACCESS_KEY_ID", "\ufefftest-key\r\n")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "'test-secret'\n")
	t.Setenv("AWS_REGION", " auto\r")
	t.Setenv("AWS_SESSION_TOKEN", "\n")
	f.setHabit(func(_ http.ResponseWriter, r *http.Request) bool {
		if !isSigned(r) || !strings.Contains(r.Header.Get("Authorization"), "/auto/") {
			t.Errorf("got a request with the wrong signature %s", r.Header.Get("Authorization"))
		}
		return false
	})
	must(t, put(t, f.open(t, ""), "object", "x"))

	t.Setenv("AWS_ACCESS_KEY_ID", "test-key\ntest-secret")
	_, err := Open("s3://backups", "")
	wantKind(t, err, ErrMisconfigured, "AWS_ACCESS_KEY_ID")
}

// An idle node lists every five minutes, and each request costs money.
func TestListIsOneRequest(t *testing.T) {
	for _, passphrase := range []string{"", "secret"} {
		f := newFakeS3(t)
		t.Setenv("AWS_REGION", "")
		writer := f.open(t, passphrase)
		must(t, put(t, writer, "object", strings.Repeat("x", 300)))
		restarted := f.open(t, passphrase)
		wantList(t, restarted, "", Object{Name: "object", Size: 300})
		for _, b := range []Bucket{writer, restarted} {
			f.takeRequests()
			wantList(t, b, "", Object{Name: "object", Size: 300})
			KeepsVersions(t.Context(), b)
			if requests := f.takeRequests(); len(requests) != 1 {
				t.Errorf("with the passphrase %q, List sent %q", passphrase, requests)
			}
		}
	}
}
