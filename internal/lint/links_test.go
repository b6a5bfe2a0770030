package lint

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"
)

var (
	notInAnchor = regexp.MustCompile(`[^\pL\pN_ -]`)
	// manualPath matches the path of a page of the manual, in the repository or in the Debian package.
	manualPath = regexp.MustCompile(`doc(?:s|/ramaworkshop)/([\w/-]+\.md(?:#[\w-]+)?)`)
)

// parseMarkdown parses a page. links holds the destinations of the page's links and images. anchors holds the anchor
// that GitHub generates for each heading.
func parseMarkdown(source []byte) (links, anchors []string) {
	seen := map[string]int{}
	var visit func(n ast.Node)
	visit = func(n ast.Node) {
		switch n := n.(type) {
		case *ast.Link:
			links = append(links, string(n.Destination))
		case *ast.Image:
			links = append(links, string(n.Destination))
		case *ast.Heading:
			title := strings.ToLower(string(n.Lines().Value(source)))
			anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(title, ""), " ", "-")
			if seen[anchor]++; seen[anchor] > 1 {
				anchor = fmt.Sprintf("%s-%d", anchor, seen[anchor]-1)
			}
			anchors = append(anchors, anchor)
		}
		for child := n.FirstChild(); child != nil; child = child.NextSibling() {
			visit(child)
		}
	}
	visit(goldmark.DefaultParser().Parse(text.NewReader(source)))
	return links, anchors
}

// brokenLinks returns "FILE: TARGET" for each reference to a missing file or heading. A reference is a Markdown link,
// or any text that names a page of the project's manual. Tests and their data are ignored, because they contain
// invented paths.
func brokenLinks(t *testing.T, tree fs.FS) (broken []string) {
	t.Helper()
	exists, targets := map[string]bool{}, map[string][]string{}
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		exists[name] = true
		hidden := strings.HasPrefix(d.Name(), ".") && name != "." && name != ".ci"
		if d.IsDir() && (hidden || d.Name() == "testdata" || name == "dist" || name == packagingOutput) {
			return fs.SkipDir
		}
		isText := slices.Contains([]string{".go", ".md", ".txt", ".html", ".yaml"}, path.Ext(name)) ||
			path.Dir(name) == "packaging" || path.Dir(name) == ".ci"
		if d.IsDir() || !isText || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		source, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		for _, m := range manualPath.FindAllSubmatch(source, -1) {
			targets[name] = append(targets[name], "docs/"+string(m[1]))
		}
		if path.Ext(name) != ".md" {
			return nil
		}
		links, anchors := parseMarkdown(source)
		for _, anchor := range anchors {
			exists[name+"#"+anchor] = true
		}
		for _, link := range links {
			if strings.HasPrefix(link, "#") {
				targets[name] = append(targets[name], name+link)
			} else if !strings.Contains(link, ":") {
				targets[name] = append(targets[name], path.Join(path.Dir(name), link))
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, list := range targets {
		for _, target := range list {
			if !exists[target] {
				broken = append(broken, name+": "+target)
			}
		}
	}
	slices.Sort(broken)
	return slices.Compact(broken)
}

func TestLinks(t *testing.T) {
	t.Parallel()
	for _, link := range brokenLinks(t, os.DirFS(root)) {
		t.Errorf("%s does not exist", link)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	got := brokenLinks(t, fstest.MapFS{
		"docs/a.md": {Data: []byte("# A `b`\n# A b\n```\n# Code\n[x](code.md)\n```\n[x](#a-b-1) [x](#code)")},
		"docs/b/c.md": {Data: []byte("[x](../a.md#a-b) [two\nlines](a.md) ![x](c.png) " +
			"[x](https://example.org)")},
		"main.go":             {Data: []byte(`const see = "docs/b/c.md or docs/c.md"`)},
		"packaging/node.conf": {Data: []byte("# /usr/share/doc/ramaworkshop/d.md")},
	})
	want := []string{
		"docs/a.md: docs/a.md#code", "docs/b/c.md: docs/b/a.md", "docs/b/c.md: docs/b/c.png",
		"main.go: docs/c.md", "packaging/node.conf: docs/d.md",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
