//go:build unix && medium

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const webEchoSource = `package echo

import "fmt"
import . "github.com/ramaworkshop/ramaworkshop/rama"
import "github.com/ramaworkshop/ramaworkshop/rama/ops"

var Echo = Module("Echo", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy(ops.Identity))
	setup.DeclareDepot("*bad", Random)
	s := topologies.Stream("core")
	s.DeclarePState("$$p", MapSchema(String, String))
	s.Source("*in", "*v", LocalTransform("$$p", Key("*v"), TermVal("*v")))
	refuse := topologies.Stream("refuse")
	refuse.DeclarePState("$$behind", Long)
	refuse.Source("*bad", "*v", Call(func(v string) error { return fmt.Errorf("no %q", v) }, "*v"))
})
`

// TestBrowserShowsText checks the rendered text of each page that shows stored strings, and finds each string.
func TestBrowserShowsText(t *testing.T) {
	b := newBrowser(t, 1280)
	l, site := startWebCluster(t)
	source := filepath.Join(t.TempDir(), "echo.go")
	if err := os.WriteFile(source, []byte(webEchoSource), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("is running", "deploy", "--action", "launch", "--source", source, "--tasks", "1", "--set", "k=a  b ")
	l.expect("", "set-option", "Echo", "*in", "depot.trace.one.in", "1")
	shows := func(page, text string) {
		t.Helper()
		b.do(chromedp.Navigate(site + "/modules/Echo" + page))
		b.awaitText(text)
	}
	seed, _ := strconv.Atoi(os.Getenv(suite.Variable))
	for offset, text := range valuetest.Texts(15, seed) {
		q := strconv.Quote(text)
		l.expect("stored and processed", "append", "Echo", "*in", "exact:"+q)
		shows("/depots/*in", q)
		shows(fmt.Sprint("/depots/*in/record?task=0&in=exact:", offset), q)
		shows("/traces", q)
		b.click(fmt.Sprint("*in 0/", offset))
		b.awaitText("with key " + q)
		shows("/pstates/$$p", q)
		if strings.Contains(text, "\n") || strings.HasPrefix(text, `"`) { // a browser removes line breaks from a field
			text = q
		}
		typed, _ := json.Marshal(text)
		b.evalNumber(fmt.Sprintf(`{ const f = document.querySelector("[name=key]"); f.value = %s; f.form.submit() }; 0`, typed))
		b.awaitText("All entries / " + q)
	}
	// A refresh must leave the focus on its key when the rows shift.
	links := map[string]string{"/pstates/$$p": "tbody tr:last-child a", "/depots/*in": ".values li:first-child a"}
	for page, link := range links {
		shows(page, `"`)
		b.evalNumber(fmt.Sprintf(`document.querySelector(%q).focus(); window.focused = document.activeElement.href; 0`, link))
		key := strconv.Quote(" first in " + page)
		l.expect("stored and processed", "append", "Echo", "*in", key)
		b.awaitText(key)
		if b.evalNumber(`+(document.activeElement.href === window.focused)`) != 1 {
			t.Errorf("%s: the focus has moved", page)
		}
	}
	shows("", `"a  b "`)
	const spaced = `"  no  <b>  key "`
	shows("/pstates/$$p?key=++no++<b>++key+", "not found on any task: "+spaced)
	l.expect("!the record is being retried", "append", "Echo", "*bad", spaced)
	for _, page := range []string{"", "/topologies/refuse", "/workers/0", "/pstates/$$behind"} {
		shows(page, spaced)
	}
}
