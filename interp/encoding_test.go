package interp_test

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/ramaworkshop/ramaworkshop/interp"
)

// TestEncodings checks that source files may be UTF-8, with or without a byte order mark, or UTF-16 with a mark. For
// other encodings, the error must explain what to do.
func TestEncodings(t *testing.T) {
	const text = "package main\r\n\r\n// Größe\r\nvar x = \"ä€😀\"\r\n\r\nfunc main() { println(x) }\r\n"
	wide := func(order binary.AppendByteOrder, mark bool) []byte {
		var b []byte
		if mark {
			b = order.AppendUint16(b, 0xfeff)
		}
		for _, u := range utf16.Encode([]rune(text)) {
			b = order.AppendUint16(b, u)
		}
		return b
	}
	latin := []byte(strings.ReplaceAll(text, "ö", "\xf6"))
	for name, c := range map[string]struct {
		text []byte
		at   string
	}{
		"UTF-8":                        {[]byte(text), ""},
		"UTF-8 with a mark":            {[]byte("\xef\xbb\xbf" + text), ""},
		"UTF-16, little end first":     {wide(binary.LittleEndian, true), ""},
		"UTF-16, big end first":        {wide(binary.BigEndian, true), ""},
		"UTF-16 without a mark":        {wide(binary.LittleEndian, false), "main.go:1:2"},
		"UTF-8 with a NUL":             {[]byte(strings.ReplaceAll(text, "€", "\x00")), "main.go:4:12"},
		"Latin-1":                      {latin, "main.go:3:6"},
		"Latin-1 in the last line too": {append(latin, "// \xe4"...), "main.go:3:6"},
	} {
		_, problems := interp.Check([]interp.File{{Name: "main.go", Text: c.text}}, interp.CheckOptions{})
		switch {
		case c.at == "" && len(problems) > 0:
			t.Errorf("%s: %v", name, problems)
		case c.at == "":
		case strings.HasSuffix(name, "NUL"):
			if problems[0].At() != c.at || !strings.Contains(problems[0].Message, "NUL") {
				t.Errorf("%s: %v, want one at %s", name, problems, c.at)
			}
		case len(problems) != 1 || problems[0].At() != c.at || !strings.Contains(problems[0].Message, "UTF-8 encoding"):
			t.Errorf("%s: %v, want one at %s", name, problems, c.at)
		}
	}
}
