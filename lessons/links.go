package lessons

import (
	"regexp"
	"strings"

	"github.com/yuin/goldmark/ast"
	gmtext "github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// LinkDefinitions holds the definitions of a document's reference links, for texts that are cut out of it.
type LinkDefinitions []linkDefinition

type linkDefinition struct{ label, source string }

// FindLinkDefinitions returns the definitions in a document, such as "[guide]: https://example.org".
func FindLinkDefinitions(text string) (found LinkDefinitions) {
	if !strings.Contains(text, "]:") { // every command loads all exercises, so parse only if necessary
		return nil
	}
	source := []byte(text)
	root := markdownParser().Parse(gmtext.NewReader(source))
	// Ignore the error, because the callback never fails.
	_ = ast.Walk(root, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if d, ok := n.(*ast.LinkReferenceDefinition); ok && entering {
			found = append(found, linkDefinition{util.ToLinkReference(d.Label), string(d.Lines().Value(source))})
		}
		return ast.WalkContinue, nil
	})
	return found
}

// bracketed matches what may be the label of a reference link.
var bracketed = regexp.MustCompile(`\[((?:[^\[\]\\]|\\.)+)\]`)

// AppendTo returns a text followed by the definitions that it uses but does not contain.
func (definitions LinkDefinitions) AppendTo(text string) string {
	if len(definitions) == 0 {
		return text
	}
	missing := map[string]bool{}
	for _, m := range bracketed.FindAllStringSubmatch(text, -1) {
		missing[util.ToLinkReference([]byte(m[1]))] = true
	}
	for _, own := range FindLinkDefinitions(text) {
		delete(missing, own.label)
	}
	parts := []string{text}
	for _, d := range definitions {
		if missing[d.label] {
			parts = append(parts, strings.TrimSpace(d.source))
		}
	}
	return strings.Join(parts, "\n\n")
}
