package brief

import (
	"strconv"
	"testing"
)

func TestUnquoted(t *testing.T) {
	for _, s := range []string{"Jan 5", "山田\u3000太郎", "👩\u200d💻", "A → B", `say "hi"`, `a\n`, "<b>"} {
		if got := Unquoted(s, 40); got != s {
			t.Errorf("%q is printed as %s", s, got)
		}
	}
	for _, s := range []string{
		"[1 2]", "Item{}", "山田\u200d",
		"", "5", "nil", "Jan  5", " a", "a\u3000", "a \u3000b", "a\u00a0b", "a\u200db", "a\n", "a\tb", `"a"`, "a…", "a · b", "\xff", "\ue000",
	} {
		if got := Unquoted(s, 40); got != strconv.Quote(s) {
			t.Errorf("%q is printed as %s", s, got)
		}
	}
}
