package textfile_test

import (
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// TestText checks that Text returns the same result for every encoding and line ending.
func TestText(t *testing.T) {
	const want = "package main\n\n// grün, 水\nvar s = `a\nb`\n"
	for name, e := range map[string]struct {
		order unicode.Endianness
		bom   unicode.BOMPolicy
	}{
		"little endian": {unicode.LittleEndian, unicode.UseBOM}, "without a mark": {unicode.LittleEndian, unicode.IgnoreBOM},
		"big endian": {unicode.BigEndian, unicode.UseBOM}, "big, without": {unicode.BigEndian, unicode.IgnoreBOM},
	} {
		b, err := unicode.UTF16(e.order, e.bom).NewEncoder().String(want)
		if err != nil {
			t.Fatal(err)
		}
		if got := textfile.Text([]byte(b)); string(got) != want {
			t.Errorf("%s: %q", name, got)
		}
	}
	for saved, want := range map[string]string{
		want: want, "\ufeff" + want: want, "a\r\nb\r\n": "a\nb\n", "a\rb\r": "a\nb\n", "": "", "\ufeff": "", "a": "a", "\xff": "\xff", "gr\xfcn": "gr\xfcn",
		"a\rb\n": "a\nb\n", "a\rb\r\n\n": "a\nb\n\n", "a\rb\nc": "a\rb\nc",
		"a\x00b": "a\x00b",
	} {
		if got := textfile.Text([]byte(saved)); string(got) != want {
			t.Errorf("%q: %q", saved, got)
		}
	}
}

// TestFromUTF16 checks that FromUTF16 converts only UTF-16 with a byte order mark, and preserves line endings.
func TestFromUTF16(t *testing.T) {
	for saved, want := range map[string]string{
		"\xff\xfea\x00\r\x00\n\x00": "a\r\n",
		"\xfe\xff\x00a\x00\r\x00\n": "a\r\n",
		"\xff\xfea\x00b":            "a",
		"\xff\xfe":                  "",
		"a\x00b\x00":                "a\x00b\x00",
		"\ufeffa\r\n":               "\ufeffa\r\n",
	} {
		if got := textfile.FromUTF16([]byte(saved)); string(got) != want {
			t.Errorf("%q: got %q, want %q", saved, got, want)
		}
	}
}
