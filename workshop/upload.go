package workshop

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/workshop/internal/protocol"
)

// classClient follows no redirects, because they could send the export to another host, or without encryption.
var classClient = &http.Client{
	Timeout:       protocol.ShareTimeout,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

var errNoResponse = errors.New("the server is not responding")

// ParseClassURL parses the URL of a class.Server, with or without the join code. It removes trailing slashes, and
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

// receipt describes the outcome of a request, in addition to its error.
type receipt struct {
	class string // the ID of the class that responded, or ""
	full  bool   // set if the class had no room for the export
	// mayArrive is set if the server may have applied a failed request, or may still apply it.
	mayArrive bool
}

// request sends a request to a class.Server. If it exceeds the rate limit, it is retried once.
func (t shareTarget) request(method string, body []byte) (receipt, error) {
	for retried := false; ; retried = true {
		var sent atomic.Bool
		ctx := httptrace.WithClientTrace(context.Background(), &httptrace.ClientTrace{
			WroteHeaders: func() { sent.Store(true) },
		})
		req, err := http.NewRequestWithContext(ctx, method, t.URL, bytes.NewReader(body))
		if err != nil {
			return receipt{}, err
		}
		token := sha256.Sum256([]byte("token " + t.secret()))
		req.Header.Set("Authorization", fmt.Sprintf("Bearer %x", token))
		req.Header.Set(protocol.SequenceHeader, strconv.FormatInt(t.Sequence, 10))
		req.Header.Set("Content-Type", "application/json")
		req.Close = true // an idle connection would not survive a restart or a change of network
		resp, err := classClient.Do(req)
		if err != nil {
			return receipt{mayArrive: sent.Load()}, t.nameProxy(connectionProblem(err))
		}
		err = responseProblem(resp)
		resp.Body.Close()
		switch status := resp.StatusCode; {
		case status == http.StatusTooManyRequests && !retried:
			time.Sleep(time.Second)
		case resp.Header.Get(protocol.ClassHeader) == "":
			return receipt{mayArrive: status >= http.StatusInternalServerError}, t.nameProxy(err)
		default:
			return receipt{class: resp.Header.Get(protocol.ClassIDHeader), full: status == http.StatusInsufficientStorage}, err
		}
	}
}

// proxyError is the failure of a request that was sent to an HTTP proxy.
type proxyError struct {
	problem     error
	proxy, host string
}

func (e proxyError) Error() string {
	return fmt.Sprintf("%v; requests go through the proxy %s, so if it is the cause, add %s to the environment "+
		"variable NO_PROXY", e.problem, e.proxy, e.host)
}

// nameProxy adds the proxy to err, if the environment selects one for t.URL. It omits the proxy's password.
func (t shareTarget) nameProxy(err error) error {
	transport, ok := cmp.Or(classClient.Transport, http.DefaultTransport).(*http.Transport)
	u, invalid := url.Parse(t.URL)
	if !ok || transport.Proxy == nil || invalid != nil {
		return err
	}
	proxy, _ := transport.Proxy(&http.Request{URL: u})
	if proxy == nil {
		return err
	}
	return proxyError{err, proxy.Scheme + "://" + proxy.Host, u.Hostname()}
}

func connectionProblem(err error) error {
	peer := "server"
	if e, ok := errors.AsType[*net.OpError](err); ok && e.Op == "proxyconnect" {
		peer = "proxy"
	}
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() {
		return errNoResponse
	}
	if e, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fmt.Errorf("the %s's certificate is not trusted (%v)", peer, e.Err)
	}
	if errors.Is(err, http.ErrSchemeMismatch) {
		return errors.New("the server uses http://, not https://")
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return fmt.Errorf("the %s cannot be reached (%v)", peer, err)
}

func responseProblem(resp *http.Response) error {
	if to, err := resp.Location(); err == nil {
		return fmt.Errorf("the server redirects to %.200s", to)
	}
	if resp.Header.Get(protocol.ClassHeader) == "" {
		switch resp.StatusCode {
		case http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
			return fmt.Errorf("a proxy received no valid response from the server (HTTP status %d)", resp.StatusCode)
		case http.StatusProxyAuthRequired:
			return fmt.Errorf("a proxy requires a valid user name and password (HTTP status %d)", resp.StatusCode)
		}
		return fmt.Errorf(`the response (HTTP status %d) is not from "ramaworkshop class --listen"`, resp.StatusCode)
	}
	if resp.StatusCode == http.StatusNoContent {
		return nil
	}
	// Accept half of what a server does, so that counting on from here stays valid.
	last, err := strconv.ParseUint(resp.Header.Get(protocol.SequenceHeader), 10, protocol.SequenceBits-1)
	if resp.StatusCode == http.StatusConflict && err == nil {
		return protocol.Superseded{Sequence: int64(last)}
	}
	reason, _ := io.ReadAll(io.LimitReader(resp.Body, maxFindingLength)) // a partial reason is still useful
	if reason = bytes.TrimSpace(reason); len(reason) == 0 {
		return fmt.Errorf("the server returned HTTP status %d", resp.StatusCode)
	}
	return errors.New(string(reason))
}
