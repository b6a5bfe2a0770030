package clojure

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/program/internal/scenario"
)

// Project is a Leiningen project for Rama.
type Project struct {
	Files map[string]string // by slash-separated path
	// ToWrite lists the code that is missing, and ToCheck the lines that Rama may run differently. LeftOut lists what
	// the test does not repeat or does not compare. Each entry starts with its position.
	ToWrite, ToCheck, LeftOut []string
}

// Example is a recorded call of a Go function.
type Example struct {
	Args   []any
	Result any
}

// Recording is what a program's Main did.
type Recording struct {
	Clusters [][]*scenario.Call
	Examples map[interp.FuncSource][]Example
}

const projectFile = `;; Exported by ramaworkshop. Nothing in this project has been run on Rama.
;; Use the version of Rama that your cluster runs, and the version of Clojure that its release notes name.
(defproject workshop "0.1.0"
  :repositories [["rpl" "https://nexus.redplanetlabs.com/repository/maven-public-releases"]]
  :jvm-opts ["-Xss6m"]
  :profiles {:provided {:dependencies [[com.rpl/rama "1.10.0"] [org.clojure/clojure "1.12.6"]]}})
`

const testHeader = `;; The calls of Main, with the results that they had in ramaworkshop.
;; This test has not been run on Rama.
;; :any replaces a result that depends on the hash function, the clock, the timing or a generated ID.
(ns workshop-test
  (:require [clojure.test :refer [deftest is]]
            [com.rpl.rama :refer :all]
            [com.rpl.rama.path :refer :all]
            [com.rpl.rama.test :as rtest]
            [workshop :as app]
            [workshop.prelude :as ws]))

`

//go:embed testsupport.clj
var testSupport string

// Export translates definitions like Translate, and returns them as a project with tests. The definitions must
// include the modules that the recording launches.
func Export(definitions []any, r *Recording, sourceOf SourceFunc, remarks map[string][]string) *Project {
	// Each launch builds its module again. Modules that have the same translation are the same module.
	var distinct []any
	byText, first := map[string]*engine.Module{}, map[*engine.Module]*engine.Module{}
	for _, d := range definitions {
		m, isModule := d.(*engine.Module)
		if isModule {
			text := Text(Translate([]any{m}, sourceOf, nil))
			byText[text] = cmp.Or(byText[text], m)
			first[m] = byText[text]
		}
		if !isModule || first[m] == m {
			distinct = append(distinct, d)
		}
	}
	for _, c := range slices.Concat(r.Clusters...) {
		c.Definition = first[c.Definition]
	}

	var tests []Line
	t := infer(sourceOf, remarks, func(t *translator) {
		t.exact = true
		t.translate(distinct)
		tests = t.tests(r)
	})
	p := &Project{Files: map[string]string{"project.clj": projectFile, "src/workshop/prelude.clj": prelude}}
	p.add("src/workshop.clj", "", t.lines())
	p.add("test/workshop_test.clj", testHeader+testSupport, tests)
	p.LeftOut = t.leftOut
	return p
}

// add adds a file that consists of a fixed text and translated lines.
func (p *Project) add(name, text string, lines []Line) {
	p.Files[name] = text + Text(lines)
	first := strings.Count(text, "\n") + 1
	var warnings []string
	numbers := map[string][]string{} // the lines of each warning
	for i, l := range lines {
		for _, todo := range l.todos {
			p.ToWrite = append(p.ToWrite, fmt.Sprintf("%s:%d: %s", name, first+i, todo))
		}
		for _, w := range l.warnings {
			if numbers[w] == nil {
				warnings = append(warnings, w)
			}
			numbers[w] = append(numbers[w], fmt.Sprint(first+i))
		}
	}
	for _, w := range warnings {
		p.ToCheck = append(p.ToCheck, fmt.Sprintf("%s:%s: %s", name, strings.Join(numbers[w], ", "), w))
	}
}

// Text joins lines.
func Text(lines []Line) string {
	var b strings.Builder
	for _, l := range lines {
		b.WriteString(l.Text + "\n")
	}
	return b.String()
}
