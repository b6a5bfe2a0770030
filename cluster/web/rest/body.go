package rest

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"mime"
	"net/http"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

const (
	// maxBodyBytes is the size limit of a body, before and after decompression.
	maxBodyBytes = 128 << 20
	// bodyTimeout is how long a body may take to arrive.
	bodyTimeout = time.Minute
)

// readBody returns the body of a request in UTF-8. It returns an error if the body is larger than limit bytes.
func readBody(w http.ResponseWriter, r *http.Request, limit int64) ([]byte, error) {
	// The deadline is best effort: the ResponseWriter that tests use does not support deadlines.
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(bodyTimeout))
	if r.ContentLength > limit {
		return nil, tooLargeError(limit, "")
	}
	b, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	switch {
	case errors.As(err, new(*http.MaxBytesError)):
		return nil, tooLargeError(limit, "")
	case err != nil:
		return nil, badf("the request body is incomplete: %w", err)
	}
	if b, err = decompress(b, strings.Join(r.Header.Values("Content-Encoding"), ", "), limit); err != nil {
		return nil, err
	}
	if b, err = toUTF8(b); err != nil {
		return nil, err
	}
	if b = bytes.TrimRightFunc(b, unicode.IsSpace); len(b) == 0 {
		return nil, badf("the request body is empty: send a JSON value")
	}
	return b, nil
}

// checkSyntax returns an error if the body of a request is not exactly one JSON value.
func checkSyntax(r *http.Request, body []byte) error {
	err := valuejson.Check(body)
	if err == nil {
		return nil
	}
	// Ignore any error from ParseMediaType, because the Content-Type header is optional.
	_, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if charset := params["charset"]; charset != "" && !strings.EqualFold(charset, "utf-8") && !utf8.Valid(body) {
		return badf("charset %q is not supported: %w; send the request body as UTF-8", charset, err)
	}
	return badf("the request body is not valid JSON: %w", err)
}

func tooLargeError(limit int64, suffix string) error {
	return badf("the request body exceeds %d MB%s: send less data per request", limit>>20, suffix)
}

// decompress decodes a body according to its Content-Encoding header. It also detects gzip data if the header is
// missing. That is safe because JSON cannot start with gzip's magic bytes.
func decompress(b []byte, encoding string, limit int64) ([]byte, error) {
	switch strings.ToLower(encoding) {
	case "gzip", "x-gzip":
	case "", "identity":
		if !bytes.HasPrefix(b, []byte("\x1f\x8b")) {
			return b, nil
		}
	default:
		return nil, badf("the Content-Encoding %q is not supported: use gzip, or send the request body uncompressed",
			encoding)
	}
	z, err := gzip.NewReader(bytes.NewReader(b))
	if err == nil {
		b, err = io.ReadAll(io.LimitReader(z, limit+1))
	}
	switch {
	case err != nil:
		return nil, badf("cannot decompress the request body as gzip: %w", err)
	case int64(len(b)) > limit:
		return nil, tooLargeError(limit, " after decompression")
	}
	return b, nil
}

// toUTF8 converts UTF-16 text to UTF-8, and removes any byte order mark.
func toUTF8(b []byte) ([]byte, error) {
	// Convert only a body that starts like UTF-16. Any other body is UTF-8, and needs no copy.
	if len(b) > 1 && (b[0] == 0 || b[1] == 0 || b[0] >= 0xfe) {
		r, err := transfer.UTF8(bytes.NewReader(b), "the request body")
		if err == nil {
			b, err = io.ReadAll(r)
		}
		if err != nil {
			return nil, &badRequest{err}
		}
	}
	return bytes.TrimPrefix(b, []byte("\ufeff")), nil
}
