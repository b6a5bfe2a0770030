package handout

import (
	"regexp"
	"strings"

	"github.com/yuin/goldmark/ast"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// kindAtEnd matches the word that introduces a title. After "this", it introduces none, as in "In this chapter *Depots*
// are explained".
var kindAtEnd = regexp.MustCompile(`(this )?\b(chapter|lesson)$`)

// mentioned returns the address of the section that an emphasis names, as in "the chapter *Deploy*". It returns "" if
// the handout lacks the section, or if the course has several with that title.
func (h *Handout) mentioned(emphasis ast.Node, source []byte) string {
	before := lessons.Fragment{Source: source}
	for n := emphasis.Parent().FirstChild(); n != emphasis; n = n.NextSibling() {
		before.Blocks = append(before.Blocks, n)
	}
	m := kindAtEnd.FindStringSubmatch(strings.ToLower(before.AsTitle()))
	if m == nil || m[1] != "" || isInLink(emphasis) || emphasis.FirstChild().Kind() == ast.KindLink {
		return ""
	}
	kind, title := m[2], before.Of(emphasis).AsTitle()
	var ids []string
	for _, c := range h.course.Chapters {
		if kind == "chapter" && c.Title == title {
			ids = append(ids, c.ID)
		}
		for _, l := range c.Lessons {
			if kind == "lesson" && l.Title == title {
				ids = append(ids, l.ID)
			}
		}
	}
	if len(ids) != 1 {
		return ""
	}
	return h.address(kind, ids[0])
}

func isInLink(n ast.Node) bool { return n != nil && (n.Kind() == ast.KindLink || isInLink(n.Parent())) }
