package lessons

import (
	"math/rand/v2"
	"reflect"
	"regexp"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestOutsideCodeAgreesWithParser compares the shortcut with the Markdown parser on random texts.
func TestOutsideCodeAgreesWithParser(t *testing.T) {
	pieces := []string{
		"\n", "\n", "\n\n", "\r", "`", "```", "~~~", "    ", "\t", "> ", "- ", "a", `\`, "<div>", "<!--", "-->",
		"\n<!-- a -->", "\n## Hint", "##Hint", "\n```\n", "\n```\n", "\n```go\n",
	}
	patterns := []*regexp.Regexp{htmlComment, regexp.MustCompile(`## ?Hint`)}
	rng, shortcuts := rand.New(rand.NewPCG(1, 1)), 0
	for range suite.Size(20_000, 1_000_000) {
		text := ""
		for range 8 {
			text += pieces[rng.IntN(len(pieces))]
		}
		for _, p := range patterns {
			if found := p.FindAllStringIndex(text, -1); found != nil && OutsideCode(text, found) {
				shortcuts++
				if want := p.FindAllStringIndex(MaskCode(text), -1); !reflect.DeepEqual(found, want) {
					t.Fatalf("in %q, the shortcut accepts %v, but the parser finds %v", text, found, want)
				}
			}
		}
	}
	if shortcuts < 1000 {
		t.Errorf("only %d texts took the shortcut", shortcuts)
	}
}
