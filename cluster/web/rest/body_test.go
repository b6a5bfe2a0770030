package rest

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
)

func gzipped(t *testing.T, text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, err := z.Write([]byte(text))
	if err = errors.Join(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func inUTF16(text string, order binary.AppendByteOrder) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, unit)
	}
	return string(b)
}

func TestReadBody(t *testing.T) {
	const (
		limit = 1 << 20
		text  = `["é😀"]`
		bom   = "\ufeff"
	)
	le, be := binary.LittleEndian, binary.BigEndian
	zipped, padded := gzipped(t, text), text+strings.Repeat(" ", limit-len(text))
	for _, c := range []struct{ name, header, body, wantErr string }{
		{"plain", "", text, ""},
		{"BOM", "", bom + text + "\r\n", ""},
		{"UTF-16LE", "", inUTF16(text, le), ""},
		{"UTF-16BE", "", inUTF16(text, be), ""},
		{"UTF-16LE with BOM", "", inUTF16(bom+text, le), ""},
		{"UTF-16BE with BOM", "", inUTF16(bom+text, be), ""},
		{"UTF-8 declared as Latin-1", "Content-Type: text/plain; charset=ISO-8859-1", text, ""},
		{"gzip", "Content-Encoding: GZIP", zipped, ""},
		{"gzip without header", "", zipped, ""},
		{"gzip of UTF-16", "Content-Encoding: gzip", gzipped(t, inUTF16(bom+text, le)), ""},
		{"gzip at the limit", "", gzipped(t, padded), ""},

		{"gzip over the limit", "", gzipped(t, padded+" "), "exceeds 1 MB after decompression"},
		{"over the limit", "", padded + " ", "exceeds 1 MB: "},
		{"truncated gzip", "", zipped[:len(zipped)-3], "as gzip: unexpected EOF"},
		{"not gzip", "Content-Encoding: gzip", `["not compressed"]`, "as gzip: gzip: invalid header"},
		{"Brotli", "Content-Encoding: br", text, `Content-Encoding "br" is not supported`},
		{"UTF-32LE", "", "\xff\xfe\x00\x001\x00\x00\x00", "UTF-32"},
		{"UTF-32BE", "", "\x00\x00\x001", "UTF-32"},
		{"truncated UTF-16", "", inUTF16(text, le)[:5], "odd number of bytes"},
		{"half a UTF-16 pair", "", inUTF16(text, le)[:8], "unpaired surrogate at byte 6"},
		{"Latin-1", "", "[\n\"\xe9\"]", "invalid UTF-8 at byte 3 (0xe9), line 2, column 2"},
		{"declared Latin-1", "Content-Type: text/plain; charset=latin1", "\"\xe9\"", `charset "latin1" is not supported`},
		{"empty", "", bom + "\n", "the request body is empty"},
		{"syntax after a BOM", "", bom + "[1,]", "trailing comma at line 1, column 3"},
	} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(c.body))
		if name, v, ok := strings.Cut(c.header, ": "); ok {
			r.Header.Set(name, v)
		}
		got, err := readBody(httptest.NewRecorder(), r, limit)
		if err == nil {
			err = checkSyntax(r, got)
		}
		if c.wantErr == "" && (err != nil || string(got) != text) ||
			c.wantErr != "" && (!isClientError(err) || !strings.Contains(err.Error(), c.wantErr)) {
			t.Errorf("%s: got %.40q, %v, want error %q", c.name, got, err, c.wantErr)
		}
	}
}

func TestErrorsAreJSON(t *testing.T) {
	open := func(context.Context) (*client.Opened, error) { return nil, errors.New("no leader") }
	modules, cluster := New(open), Cluster(open, nil)
	for _, c := range []struct {
		h                 http.Handler
		method, url, body string
		status            int
		want              string
	}{
		{modules, "POST", "/rest/M/depot/*d/append", "{\n  \"data\": NaN}", 400, `NaN at line 2, column 11`},
		{modules, "POST", "/rest/M/depot/*d/append", `{"data": 1`, 400, `"stored":false`},
		{modules, "POST", "/rest/M/pstate/$$p/select", `['a']`, 400, `single quote at line 1, column 2`},
		{modules, "POST", "/rest/M/pstate/$$p/selectOne", `["a"]`, 500, `{"error":"no leader"}`},
		{modules, "POST", "/rest/M/query/q/invoke", "[1]\n[2]", 400, `at line 2, column 1`},
		{cluster, "GET", "/api/modules", "", 503, `{"error":"no leader"}`},
	} {
		w := httptest.NewRecorder()
		c.h.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), c.method, c.url, strings.NewReader(c.body)))
		var got problem
		if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || got.Error == "" || w.Code != c.status ||
			w.Header().Get("Content-Type") != "application/json" || !strings.Contains(w.Body.String(), c.want) {
			t.Errorf("%s of %q: got %d %s, want %d and %s", c.url, c.body, w.Code, w.Body, c.status, c.want)
		}
	}
}
