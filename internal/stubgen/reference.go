package stubgen

import (
	"go/types"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// commentWidth is the column at which generated comments wrap, excluding the comment marker.
const commentWidth = 97

// entryDoc looks up a name in the DSL reference, and formats its entry as a doc comment. It returns "" if there is no
// entry. The name has the form "Func" or "Type.Method". An empty name selects the entry of the package itself.
func (g *generator) entryDoc(name string) string {
	if !g.reference {
		return ""
	}
	e := lessons.EntryOf(entryName(g.pkg.Name(), name))
	if e == nil {
		return ""
	}
	doc := wrapText(e.Definition, "", "") + "\n\t" + strings.ReplaceAll(e.Example, "\n", "\n\t") + "\n\nIn Rama:\n"
	for _, line := range e.Equivalents() {
		doc += wrapText(line, "  - ", "    ")
	}
	return doc
}

func entryName(pkg, name string) string {
	switch {
	case name == "":
		return pkg
	case pkg == "rama":
		return name
	}
	return pkg + "." + name
}

// wrapText converts Markdown to wrapped lines of plain text. The first line starts with firstPrefix, and the others
// with indent.
func wrapText(markdown, firstPrefix, indent string) string {
	var b strings.Builder
	line := firstPrefix
	for i, word := range strings.Fields(strings.ReplaceAll(markdown, "`", "")) {
		switch {
		case i == 0:
			line += word
		case len(line)+1+len(word) > commentWidth:
			b.WriteString(line + "\n")
			line = indent + word
		default:
			line += " " + word
		}
	}
	return b.String() + line + "\n"
}

// declaredName returns the name of an object in the generated package. For a method, the name has the form
// "Type.Method".
func (g *generator) declaredName(o types.Object) string {
	recv := receiverOf(o)
	if recv == nil {
		return o.Name()
	}
	if alias := g.names[recv]; alias != "" {
		return alias + "." + o.Name()
	}
	return recv.Name() + "." + o.Name()
}
