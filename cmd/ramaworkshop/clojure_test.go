package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func clojureSamples(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("testdata/clojure/*.go")
	if err != nil || len(files) == 0 {
		t.Fatalf("no samples: %v", err)
	}
	return files
}

// TestClojure checks that each Go file in testdata/clojure translates to the .clj file with the same name.
func TestClojure(t *testing.T) {
	t.Parallel()
	for _, file := range clojureSamples(t) {
		got, err := exec.CommandContext(t.Context(), "ramaworkshop", "explain", file, "--clojure").CombinedOutput()
		if err != nil {
			t.Errorf("%s: %v\n%s", file, err, got)
			continue
		}
		golden := strings.TrimSuffix(file, ".go") + ".clj"
		if updates {
			if err := os.WriteFile(golden, got, 0o644); err != nil {
				t.Fatal(err)
			}
		} else if want, err := os.ReadFile(golden); err != nil || string(got) != string(want) {
			t.Errorf("%s differs (%v); run UPDATE_SCRIPTS=1 go test ./cmd/ramaworkshop -run Clojure, and review it", golden, err)
		}
	}
}

// readerScript is a Clojure program that prints the number of top-level forms in each file. It then prints the code
// points of the longest string in text.clj. Finally, it reads the file "symbols", and prints each symbol that Clojure
// does not define.
const readerScript = `
(require 'clojure.math 'clojure.set 'clojure.string)
(defn forms [file]
  (binding [*read-eval* false]
    (with-open [r (java.io.PushbackReader. (clojure.java.io/reader file :encoding "UTF-8"))]
      (vec (take-while #(not= ::eof %) (repeatedly #(read {:eof ::eof} r)))))))
(doseq [file *command-line-args*]
  (println file (try (count (forms file)) (catch Exception e (str e)))))
(let [text (apply max-key count (filter string? (tree-seq coll? seq (forms "text.clj"))))]
  (println (vec (.toArray (.codePoints text)))))
(println (vec (remove resolve (forms "symbols"))))
`

// TestClojureReader translates every solution to Clojure, and parses the result with Clojure's own reader. The reader
// must find the expected number of top-level forms.
func TestClojureReader(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	args, want := []string{"read.clj"}, ""
	translate := func(name string, text []byte) {
		out, err := program.Clojure(t.Context(), []exercises.File{{Name: "main.go", Text: text}})
		if err != nil || len(out.Mistakes) > 0 {
			t.Fatalf("%s: %v %v", name, err, out)
		}
		if len(out.Lines) == 0 {
			if regexp.MustCompile(`= (Module|RamaFn|RamaOp|Path)\(`).Match(text) {
				t.Errorf("%s: %s", name, out.Note)
			}
			return
		}
		write(name+".clj", out.String())
		args = append(args, name+".clj")
		want += fmt.Sprintf("%s.clj %d\n", name, strings.Count(out.String(), "\n("))
	}
	for _, e := range exercises.All().Exercises {
		translate(e.ID, e.Solution)
	}
	for _, file := range clojureSamples(t) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		translate(strings.TrimSuffix(filepath.Base(file), ".go"), text)
	}
	if len(args) < 50 {
		t.Fatalf("only %d programs were translated", len(args)-1)
	}
	want += fmt.Sprintln([]rune("quote \" backslash \\ newline \n return \r escape \x1b[2J bidi \u202e byte \xff 😀 \U000e0001"))
	want += "[]\n"

	// The DSL reference shows Clojure code for each function in package ops. Collect the standard Clojure functions
	// used in that code. readerScript checks that they all exist.
	symbols := ""
	for _, e := range lessons.Reference() {
		if !strings.HasPrefix(e.Name, "ops.") {
			continue
		}
		for _, m := range regexp.MustCompile(`(?:^|\()([^\s()]+)`).FindAllStringSubmatch(e.ClojureCode(), -1) {
			if !strings.HasPrefix(m[1], "ops/") && !strings.HasPrefix(m[1], "TopologyUtils/") {
				symbols += m[1] + "\n"
			}
		}
	}
	write("symbols", symbols)
	write("read.clj", readerScript)
	cmd := exec.CommandContext(t.Context(), "clojure", args...)
	cmd.Dir = dir
	if got, err := cmd.CombinedOutput(); err != nil || string(got) != want {
		t.Errorf("clojure (Debian's package) printed (%v):\n%s\nwant:\n%s", err, got, want)
	}
}
