package workshop

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"
)

// classClient follows no redirects, because they could send the export to another host, or without encryption.
var classClient = &http.Client{
	Timeout:       shareTimeout,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

var errNoResponse = errors.New("the server is not responding")

// ParseClassURL parses the URL of a ClassServer, with or without the join code. It removes trailing slashes, and
// punctuation that was pasted with the URL.
func ParseClassURL(text string) (*url.URL, error) {
	u, err := url.Parse(strings.TrimRight(strings.Trim(text, "\"'“”‘’`<>()., \u00a0\t\r\n\ufeff"), "/"))
	switch {
	case strings.Contains(text, `\`):
		return nil, errors.New("the URL contains a backslash instead of a slash")
	case err != nil && strings.Contains(text, "://"):
		return nil, errors.Unwrap(err)
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "":
		return nil, errors.New("the URL must start with http:// or https://, followed by a host")
	case u.User != nil || strings.ContainsAny(text, "?#"):
		return nil, errors.New(`the URL must not contain a user name, "?" or "#"`)
	}
	return u, nil
}

// sameClass reports whether two URLs differ only in the join code, or only in the server's address.
func sameClass(a, b string) bool {
	return a != "" && b != "" && (path.Dir(a) == path.Dir(b) || strings.EqualFold(path.Base(a), path.Base(b)))
}

// request sends a request to a ClassServer. If it exceeds the rate limit, it is retried once.
func (t shareTarget) request(method string, body []byte) error {
	for retried := false; ; retried = true {
		req, err := http.NewRequest(method, t.URL, bytes.NewReader(body))
		if err != nil {
			return err
		}
		// Like the share ID, the token differs between copies of a folder.
		token := sha256.Sum256([]byte("token " + t.secret()))
		req.Header.Set("Authorization", fmt.Sprintf("Bearer %x", token))
		req.Header.Set("Content-Type", "application/json")
		req.Close = true // an idle connection would not survive a restart or a change of network
		resp, err := classClient.Do(req)
		if err != nil {
			return connectionProblem(err)
		}
		err = responseProblem(resp)
		if resp.Body.Close(); retried || resp.StatusCode != http.StatusTooManyRequests {
			return err
		}
		time.Sleep(time.Second)
	}
}

func connectionProblem(err error) error {
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() {
		return errNoResponse
	}
	if e, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fmt.Errorf("the server's certificate is not trusted (%v)", e.Err)
	}
	if errors.Is(err, http.ErrSchemeMismatch) {
		return errors.New("the server uses http://, not https://")
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return fmt.Errorf("the server cannot be reached (%v)", err)
}

func responseProblem(resp *http.Response) error {
	if to, err := resp.Location(); err == nil {
		return fmt.Errorf("the server redirects to %.200s", to)
	}
	if resp.Header.Get(classHeader) == "" {
		if resp.StatusCode == http.StatusBadGateway || resp.StatusCode == http.StatusGatewayTimeout {
			return fmt.Errorf("a proxy received no valid response from the server (HTTP status %d)", resp.StatusCode)
		}
		return fmt.Errorf(`the response (HTTP status %d) is not from "ramaworkshop class --listen"`, resp.StatusCode)
	}
	if resp.StatusCode == http.StatusNoContent {
		return nil
	}
	reason, _ := io.ReadAll(io.LimitReader(resp.Body, maxFindingLength)) // a partial reason is still useful
	if reason = bytes.TrimSpace(reason); len(reason) == 0 {
		return fmt.Errorf("the server returned HTTP status %d", resp.StatusCode)
	}
	return errors.New(string(reason))
}
