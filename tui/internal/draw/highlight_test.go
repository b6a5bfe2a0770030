package draw

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
)

// TestWordsOfTheDSL checks that strings such as "*d" and "$$p" are highlighted as depots, variables or PStates, not as
// ordinary strings.
func TestWordsOfTheDSL(t *testing.T) {
	got := strings.Join(HighlightGo(dslText), "\n")
	for text, style := range map[string]interface{ Render(...string) string }{
		`"*d"`: depotStyle, `"*k1"`: variableStyle, `"$$p"`: pstateStyle, "HashPartition": partitionerStyle,
		"Inc": operationStyle,
	} {
		if want := style.Render(text); !strings.Contains(got, want) {
			t.Errorf("%q is not in %q", want, got)
		}
	}
	if ansi.Strip(got) != strings.ReplaceAll(dslText, "\t", "    ") {
		t.Errorf("the text is %q", ansi.Strip(got))
	}
}

const dslText = `s.Source("*d", Keys("*k1", "*k2"),
	HashPartition("*k1"),
	LocalSelect("$$p", Key("*k1")).Out("*n"),
	HashPartition("*k2"),
	LocalTransform("$$p", Key("*k2"), Term(ops.Inc)),
)`
