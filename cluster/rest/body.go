package rest

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"io"
	"mime"
	"net/http"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

const (
	// longest is the size limit of a body, before and after decompression.
	longest = 128 << 20
	// patience is how long a body may take to arrive.
	patience = time.Minute
)

// readBody returns the body of a request as one valid JSON value in UTF-8. limit is in bytes.
func readBody(w http.ResponseWriter, r *http.Request, limit int64) ([]byte, error) {
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(patience)) // a test's writer has none
	if r.ContentLength > limit {
		return nil, tooLong(limit, "")
	}
	b, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	switch {
	case errors.As(err, new(*http.MaxBytesError)):
		return nil, tooLong(limit, "")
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
	if err := value.CheckJSON(b); err != nil {
		_, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type")) // the header is optional
		if charset := params["charset"]; charset != "" && !strings.EqualFold(charset, "utf-8") && !utf8.Valid(b) {
			return nil, badf("charset %q is not supported: %w; send the request body as UTF-8", charset, err)
		}
		return nil, badf("the request body is not valid JSON: %w", err)
	}
	return b, nil
}

func tooLong(limit int64, when string) error {
	return badf("the request body exceeds %d MB%s: send less data per request", limit>>20, when)
}

// decompress undoes a Content-Encoding. It also recognizes gzip without the header, by bytes that cannot start JSON.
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
		return nil, tooLong(limit, " after decompression")
	}
	return b, nil
}

// toUTF8 removes a byte order mark and converts UTF-16. Without a mark, the zero bytes of the first character identify
// the encoding, because JSON starts with an ASCII character.
func toUTF8(b []byte) ([]byte, error) {
	var err error
	switch head := string(b[:min(len(b), 4)]); {
	case len(head) == 4 && (head[:2] == "\x00\x00" || head[1:] == "\x00\x00\x00" || head == "\xff\xfe\x00\x00"):
		err = badf("the request body starts like UTF-32, which is not supported: send it as UTF-8")
	case len(head) < 2:
	case head[:2] == "\xff\xfe", head[1] == 0:
		b, err = fromUTF16(b, binary.LittleEndian)
	case head[:2] == "\xfe\xff", head[0] == 0:
		b, err = fromUTF16(b, binary.BigEndian)
	}
	return bytes.TrimPrefix(b, []byte("\ufeff")), err
}

// fromUTF16 rejects malformed input. The decoders of unicode/utf16 and x/text would replace it with U+FFFD.
func fromUTF16(b []byte, order binary.ByteOrder) ([]byte, error) {
	if len(b)%2 != 0 {
		return nil, badf("the request body starts like UTF-16, but has an odd number of bytes: send it as UTF-8")
	}
	out := make([]byte, 0, len(b)/2)
	for i := 0; i < len(b); i += 2 {
		r := rune(order.Uint16(b[i:]))
		if utf16.IsSurrogate(r) {
			var low rune
			if i+2 < len(b) {
				low = rune(order.Uint16(b[i+2:]))
			}
			if r = utf16.DecodeRune(r, low); r == unicode.ReplacementChar {
				return nil, badf("the request body is not valid UTF-16: unpaired surrogate at byte %d", i)
			}
			i += 2
		}
		out = utf8.AppendRune(out, r)
	}
	return out, nil
}
