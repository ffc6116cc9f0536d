package bucket

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/minio/minio-go/v7"
)

// explain adds the cause and the remedy to an error of the client.
func (s *s3) explain(err error) error {
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	answer, ok := errors.AsType[minio.ErrorResponse](err)
	if !ok {
		return fmt.Errorf("%s: %w", s, explainConnection(s.service.host, err))
	}
	message := strings.Join(strings.Fields(answer.Message), " ") // a proxy may answer with a whole page
	mistake := explainMistake(answer)
	err = fmt.Errorf("%s: %s (%s: %.200s)", s, cmp.Or(mistake, explainRefusal(answer)), answer.Code, message)
	if mistake != "" {
		return misconfigured(err)
	}
	return err
}

// explainConnection explains a request that got no whole answer.
func explainConnection(host string, err error) error {
	request, isRequest := errors.AsType[*url.Error](err)
	if isRequest {
		err = request.Err // the commands would explain a url.Error as a failed request to a node
	}
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	failure, isNetwork := errors.AsType[net.Error](err)
	broke := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
	err = notDamage(err)
	switch {
	case untrusted:
		return misconfigured(fmt.Errorf("the certificate of %s is not trusted. Check AWS_ENDPOINT_URL and this "+
			"machine's clock, or name a private authority in SSL_CERT_FILE (%w)", host, err))
	case errors.Is(err, http.ErrSchemeMismatch):
		return misconfigured(fmt.Errorf("%s does not speak TLS. Check the https:// in AWS_ENDPOINT_URL", host))
	case isNetwork && failure.Timeout():
		return fmt.Errorf("%s does not answer in time. Check the network and the service's status (%w)", host, err)
	case broke:
		return fmt.Errorf("the connection to %s broke. Check the network and the service's status (%w)", host, err)
	case isNetwork || isRequest:
		return fmt.Errorf("the connection to %s failed. "+
			"Check AWS_ENDPOINT_URL, the network and the service's status (%w)", host, err)
	}
	return err
}

// explainMistake explains an answer that waiting cannot change, and returns "" for any other.
// It and explainRefusal know the answers of Amazon S3, Cloudflare R2, Backblaze B2 and MinIO.
func explainMistake(answer minio.ErrorResponse) string {
	switch answer.Code {
	case "NoSuchBucket", "InvalidBucketName":
		return "the bucket does not exist. Create it, or check its name and AWS_ENDPOINT_URL"
	case "InvalidAccessKeyId", "SignatureDoesNotMatch", "Unauthorized":
		return "the access keys are wrong. Check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
	case "ExpiredToken", "InvalidToken":
		return "AWS_SESSION_TOKEN is wrong or has expired. Use access keys that do not expire"
	case "RequestTimeTooSkewed":
		return "this machine's clock is wrong. Set it, for example with timedatectl set-ntp true"
	case "AuthorizationHeaderMalformed", "PermanentRedirect", "InvalidRegion", "InvalidRegionName",
		"IllegalLocationConstraintException":
		return "the region is wrong. Set AWS_REGION and AWS_ENDPOINT_URL for " + cmp.Or(answer.Region, "the bucket's region")
	}
	return ""
}

// These match the code and the message of an answer.
var (
	lockedAnswer    = regexp.MustCompile(`(?i)object ?lock|\bWORM\b|retention|legal hold`)
	checksumAnswer  = regexp.MustCompile(`(?i)content-?md5|x-amz-checksum`)
	trafficAnswer   = regexp.MustCompile(`(?i)(download|bandwidth|transaction).* cap exceeded`)
	fullAnswer      = regexp.MustCompile(`(?i)quota|cap exceeded`)
	throttledAnswer = regexp.MustCompile(`(?i)^(SlowDown|Throttl|TooManyRequests|RequestLimitExceeded)`)
)

// explainRefusal explains an answer that may change.
func explainRefusal(answer minio.ErrorResponse) string {
	text, status := answer.Code+": "+answer.Message, answer.StatusCode
	switch {
	case status == http.StatusTooManyRequests, throttledAnswer.MatchString(text):
		return "the service is overloaded, and asks for fewer requests. Wait, or check its status"
	case trafficAnswer.MatchString(text):
		return "the account has reached its cap on downloads or requests. Raise the cap, or wait until it is reset"
	case status == http.StatusInsufficientStorage, fullAnswer.MatchString(text):
		return "the bucket is full, or the account has reached a limit. Raise the limit, or free some space"
	case status >= http.StatusInternalServerError:
		return "the service is failing, overloaded or full. Check its status"
	case answer.Code == "RequestTimeout", answer.Code == "IncompleteBody", answer.Code == "BadDigest":
		return "the upload did not arrive whole. Check the network"
	case checksumAnswer.MatchString(text):
		return "the bucket takes only uploads with a checksum"
	case lockedAnswer.MatchString(text):
		return "the bucket's lock forbids deleting or replacing the object. Wait until it ends, or shorten it"
	case status == http.StatusForbidden:
		return "access is denied. Check the access keys, and allow them to list, read, write and delete in this bucket"
	}
	return "the service refused the request. Check that AWS_ENDPOINT_URL names an S3 service"
}
