package bucket

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/minio/minio-go/v7"
)

// explain adds the cause and the remedy to an error of the client.
func (s *s3) explain(err error) error {
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	if answer, ok := errors.AsType[minio.ErrorResponse](err); ok {
		// A proxy may answer with a whole page.
		message := strings.Join(strings.Fields(answer.Message), " ")
		return fmt.Errorf("%s: %s (%s: %.200s)", s, explainAnswer(answer), answer.Code, message)
	}
	request, isRequest := errors.AsType[*url.Error](err)
	if isRequest {
		err = request.Err // the commands would explain a url.Error as a failed request to a node
	}
	host := s.client.EndpointURL().Host
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fmt.Errorf("%s: the certificate of %s is not trusted. Check AWS_ENDPOINT_URL and this machine's clock, "+
			"or name a private authority in SSL_CERT_FILE (%w)", s, host, err)
	}
	switch failure, ok := errors.AsType[net.Error](err); {
	case !ok && !isRequest:
		return fmt.Errorf("%s: %w", s, err)
	case ok && failure.Timeout():
		return fmt.Errorf("%s: %s does not answer in time. Check the network and the service's status (%w)", s, host, err)
	}
	return fmt.Errorf("%s: the connection to %s failed. Check AWS_ENDPOINT_URL, the network and the service's status (%w)", s, host, err)
}

// explainAnswer knows the error codes of Amazon S3, Cloudflare R2, Backblaze B2 and MinIO.
func explainAnswer(answer minio.ErrorResponse) string {
	switch answer.Code {
	case "NoSuchBucket":
		return "the bucket does not exist. Create it, or check its name and AWS_ENDPOINT_URL"
	case "InvalidAccessKeyId", "SignatureDoesNotMatch", "Unauthorized":
		return "the access keys are wrong. Check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
	case "ExpiredToken", "InvalidToken":
		return "AWS_SESSION_TOKEN is wrong or has expired. Use access keys that do not expire"
	case "RequestTimeTooSkewed":
		return "this machine's clock is wrong. Set it, for example with timedatectl set-ntp true"
	case "AuthorizationHeaderMalformed", "PermanentRedirect", "InvalidRegion", "InvalidRegionName":
		return "the region is wrong. Set AWS_REGION and AWS_ENDPOINT_URL for " + cmp.Or(answer.Region, "the bucket's region")
	}
	switch {
	case answer.StatusCode == http.StatusInsufficientStorage, strings.Contains(answer.Code, "Quota"),
		strings.Contains(answer.Message, "cap exceeded"):
		return "the bucket is full, or the account has reached a limit. Raise the limit, or free some space"
	case answer.StatusCode == http.StatusForbidden:
		return "access is denied. Check the access keys, and allow them to list, read, write and delete in this bucket"
	case answer.StatusCode == http.StatusTooManyRequests, answer.StatusCode >= http.StatusInternalServerError:
		return "the service is failing, overloaded or full. Check its status"
	}
	return "the service refused the request. Check that AWS_ENDPOINT_URL names an S3 service"
}
