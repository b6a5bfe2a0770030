package transfer

import (
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

func TestTablesAreRecognized(t *testing.T) {
	for in, want := range map[string]string{
		"_id,name\n": "commas", ",name\n0,Ann": "commas", "1,2\n": "commas", `"a ""b""","c"`: "commas", "\n\n#id,x": "commas",
		"2026-01-02 10:00,5": "commas", "@t;x": "semicolons", "gr\xf6\xdfe;x": "semicolons", "1\t2": "tabs",
		"[id],name": "commas", "{id}|name": "vertical bars", "$oid, name": "commas", "null,a": "commas",
		`{"a": 1,}`: "", "{a: 1, b: 2}": "", `"a,b" x`: "", "\"a\",\n\"b\"": "", "[1],[2]": "", "1\n2,3": "",
	} {
		got := transcript(strings.NewReader(in), Auto, nil)
		if strings.Contains(got, "CSV") != (want != "") || !strings.Contains(got, want) || !strings.Contains(got, "!") {
			t.Errorf("%q: got %s", in, got)
		}
	}
}

func TestNoTags(t *testing.T) {
	for _, in := range []string{`"#__next"`, `{"#__set": 1}`, `[{"a": "\u0023__L5x"}]`} {
		if got := transcript(strings.NewReader(in), Auto, nil); !strings.Contains(got, "--no-tags") {
			t.Errorf("%s: got %s", in, got)
		}
	}
	r, err := NewReader(strings.NewReader(`["#__next", "#__L5", "#__Key"]`), Auto, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Form = valuejson.Plain
	for _, want := range []string{"#__next", "#__L5", "#__Key"} {
		if record, _ := r.Next(); record.Value != want {
			t.Errorf("got %+v, want %s", record, want)
		}
	}
}

// TestLargeDocumentIsRefused checks that an endless document is refused after a bounded number of bytes, whatever its
// content.
func TestLargeDocumentIsRefused(t *testing.T) {
	for _, c := range []struct{ head, repeated, advice string }{
		{`{"meta": {"n": 1}, "data": [`, `{"a": 1},`, "'.data[]'"},
		{"{\n\"rows\":\n[", "[],\n", "'.rows[]'"},
		{`{"1": [`, `null,`, "'.[]'"},
		{`[[`, `1,`, "'.[]'"},
	} {
		rest := &endlessReader{text: c.repeated}
		r, err := NewReader(io.MultiReader(strings.NewReader(c.head), rest), Auto, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.MaxValues = 1000
		if record, _ := r.Next(); record.Err == nil || !strings.Contains(record.Err.Error(), c.advice) || rest.n > 2*lookAhead {
			t.Errorf("%q: got %v after %d bytes", c.head, record.Err, rest.n)
		}
	}
}

func TestConversionFitsTheEncoding(t *testing.T) {
	for in, want := range map[string]string{
		"1,2\n": "  mlr --icsv --ojsonl cat FILE >",
		inUTF16("\ufeffa\tb\n", binary.LittleEndian):   "  iconv -f UTF-16 -t UTF-8 FILE | mlr --itsv --ojsonl cat >",
		gzipped(t, inUTF16("a,b\n", binary.BigEndian)): "  gzip -dc FILE | iconv -f UTF-16BE -t UTF-8 | mlr --icsv",
	} {
		got := transcript(strings.NewReader(in), Auto, nil)
		if !strings.Contains(got, want) || !strings.Contains(got, "--implicit-csv-header") {
			t.Errorf("%q: got %s", in, got)
		}
	}
}

func TestMaxMemory(t *testing.T) {
	for head, repeated := range map[string]string{`"`: "a", "1": "1", `{"data": [`: "1,", `{"a":`: " ", `[["`: `a","`} {
		rest := &endlessReader{text: repeated}
		r, err := NewReader(io.MultiReader(strings.NewReader(head), rest), Auto, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.MaxMemory = 1 << 20
		if record, _ := r.Next(); !errors.Is(record.Err, ErrTooLarge) || rest.n > 2*lookAhead {
			t.Errorf("%s: got %v after %d bytes", head, record.Err, rest.n)
		}
	}
}

func TestTrustLines(t *testing.T) {
	for in, want := range map[string]error{"1\n[1,2,3]": nil, `{"a":[1,2]}`: ErrTooManyValues, "[1,[1,2,3]]": ErrTooManyValues} {
		r, err := NewReader(strings.NewReader(in), Auto, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.MaxValues, r.TrustLines = 3, true
		for record, ok := r.Next(); ok; record, ok = r.Next() {
			err = record.Err
		}
		if !errors.Is(err, want) {
			t.Errorf("%q: got %v", in, err)
		}
	}
}
