package redact

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
)

func TestForms(t *testing.T) {
	const token = `a b/"c"&<d>`
	s := FromEnviron([]string{
		Prefix + "T=" + token, Prefix + "PEM=first line\nsecond line\n", Prefix + "SHORT=on", Prefix + "S=secret",
		"HOME=home",
	})
	for text, want := range map[string]string{
		"x" + token + "y":                "x[secret T]y",
		"?key=" + url.QueryEscape(token): "?key=[secret T]",
		"/" + url.PathEscape(token):      "/[secret T]",
		fmt.Sprintf("Post %q", token):    `Post "[secret T]"`,
		"second line":                    "[secret PEM]",
		"on home":                        "on home",
		"a secret":                       "a [secret S]",
	} {
		if got := s.String(s.String(text)); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}

// TestWriterSplits checks that a Writer produces the same output as Set.String, no matter how the text is divided among
// the calls of Write.
func TestWriterSplits(t *testing.T) {
	s := (*Set)(nil).With("A", "abcdab").With("B", "abcdabxy")
	const text = "1 abcdab 2 abcdabxy abcabcdab\n3 abc"
	for size := 1; size <= len(text); size++ {
		var out strings.Builder
		w := s.Writer(&out)
		for rest := text; rest != ""; rest = rest[min(size, len(rest)):] {
			fmt.Fprint(w, rest[:min(size, len(rest))])
		}
		const want = "1 [secret A] 2 [secret B] abc[secret A]\n3 abc"
		if err := w.Flush(); err != nil || out.String() != want {
			t.Errorf("writes of %d bytes: got %q, %v", size, out.String(), err)
		}
	}
}
