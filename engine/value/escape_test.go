package value_test

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func TestEscape(t *testing.T) {
	for _, s := range []string{"", "plain", `a "quote" and a \n`, "שלום 日本語 é", "👩\u200d💻", "\uFFFD", "a\u00a0b"} {
		if value.Escape(s) != s || value.EscapeLines(s) != s || value.Printable(s) != s {
			t.Errorf("the ordinary string %q was changed", s)
		}
	}
	for s, want := range map[string]string{
		"\x1b]0;title\a": `\x1b]0;title\a`, "a\x00\r\x7f": `a\x00\r\x7f`, "\u009b2J": `\u009b2J`, "\x9b2Jä\xc3": `\x9b2Jä\xc3`,
		"a\u202eb\u2066c\u200f": `a\u202eb\u2066c\u200f`, "a\u2028b": `a\u2028b`,
	} {
		if got := value.Escape(s + "\n\t."); got != want+`\n\t.` {
			t.Errorf("Escape(%q) = %q", s, got)
		}
		if got := value.EscapeLines(s + "\n\t."); got != want+"\n\t." {
			t.Errorf("EscapeLines(%q) = %q", s, got)
		}
		if got := value.Printable(s); got != `"`+want+`"` {
			t.Errorf("Printable(%q) = %q", s, got)
		}
	}
	r := value.NewRecord(value.RecordTypeOf("T\x1b", "f\n"), "\n")
	if got, want := value.Printable(r), `T\x1b{f\n: "\n"}`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
