package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/diff"
	"github.com/rogpeppe/go-internal/testscript"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func TestMain(m *testing.M) {
	program.ServeIfChild()
	if filepath.Base(os.Args[0]) != "ramaworkshop" { // this is no command of a test
		prepareTests()
	}
	testscript.Main(m, map[string]func(){"ramaworkshop": main})
}

// prepareTests makes the tests independent of how their process was started.
func prepareTests() {
	// Tests have clusters of their own, and must not use one that the environment names.
	for _, set := range os.Environ() {
		name, _, _ := strings.Cut(set, "=")
		if strings.HasPrefix(name, "RAMAWORKSHOP_") && name != suite.Variable && name != "RAMAWORKSHOP_BROWSER" {
			os.Unsetenv(name)
		}
	}
	// Under nohup, or in the background of a script, these signals are ignored. Child processes inherit that, unless the
	// signal has a handler.
	for _, sig := range []os.Signal{os.Interrupt, syscall.SIGHUP} {
		if signal.Ignored(sig) {
			signal.Notify(make(chan os.Signal, 1), sig)
		}
	}
	suite.Configure(suite.Size(6, 4))
}

// waitLimit is how long a test waits for a condition before it fails. Only a failing test takes that long.
const waitLimit = suite.Patience

// eventually polls a condition, less and less often, and reports whether it became true within waitLimit.
func eventually(holds func() bool) bool {
	pause := 10 * time.Millisecond
	for end := time.Now().Add(waitLimit); !holds(); pause = min(pause*3/2, 500*time.Millisecond) {
		if time.Now().After(end) {
			return false
		}
		time.Sleep(pause)
	}
	return true
}

// The scripts in testdata are the command line as learners use it. A script's home is a folder of
// its own. Besides the commands of the library there are
//
//	solve EXERCISE [FILE]   write the solution, or that wrong answer, into the learner's file
//	solveall                solve every exercise that needs no cluster, and set $SOLVED to their number
//	skipcluster             skip every other exercise
//	edit FILE OLD NEW       replace text in a file
//	shows FILE              the last output is that file, but for times
//	overrun FILE PATTERN    run a program that does not end, until it times out with that error
//	unhurried ARGS...       run "ramaworkshop ARGS...", again if the grader's time limit cuts it short
//
// The condition [long] holds in the long suite. $WITHOUT_GO is a PATH without the go command.
// $EXERCISES is the number of exercises. The -rewrite flag regenerates the outputs in the scripts.
func TestScripts(t *testing.T) {
	t.Parallel()
	// The compiler of --native needs its caches, which it looks for in the home folder.
	out, err := exec.Command("go", "env", "-json", "GOCACHE", "GOMODCACHE", "GOPATH", "GOFLAGS", "GOPROXY").Output()
	var goEnv map[string]string
	if err == nil {
		err = json.Unmarshal(out, &goEnv)
	}
	self, notFound := exec.LookPath("ramaworkshop")
	if err = errors.Join(err, notFound); err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir: "testdata",
		Setup: func(e *testscript.Env) error {
			sizeScript(t, e, "way", "first_start", "verdict", "history", "progress", "repl", "explain", "cost", "clojure", "doctor",
				"mutate", "review", "share")
			e.Setenv("HOME", e.WorkDir)
			e.Setenv("USERPROFILE", e.WorkDir) // the home directory on Windows
			e.Setenv("NO_COLOR", "1")
			e.Setenv("EXERCISES", fmt.Sprint(len(exercises.All().Exercises)))
			e.Setenv("WITHOUT_GO", filepath.Dir(self))
			for name, value := range goEnv {
				e.Setenv(name, value)
			}
			return nil
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){
			"solve": solve, "edit": edit, "shows": shows, "overrun": overrun, "unhurried": unhurried,
			"solveall": solveAll, "skipcluster": skipCluster,
		},
		Condition:     scriptCondition,
		UpdateScripts: *rewrite,
	})
}

// sizeScript skips a script in the default suite, unless it is one of the given ones.
func sizeScript(t *testing.T, e *testscript.Env, byDefault ...string) {
	name := strings.TrimPrefix(filepath.Base(e.WorkDir), "script-")
	if !slices.Contains(byDefault, name) && !suite.Medium(t) {
		e.T().Skip(suite.MediumSkip)
	}
}

func scriptCondition(name string) (bool, error) {
	if name != "long" {
		return false, fmt.Errorf("unknown condition %q", name)
	}
	return suite.Long(), nil
}

// overrun doubles the timeout until the program has had the time to reach the place where it is stuck. TIMEOUT in the
// pattern stands for the timeout.
func overrun(ts *testscript.TestScript, _ bool, args []string) {
	for timeout := 300 * time.Millisecond; timeout < waitLimit/2; timeout *= 2 {
		if ts.Exec("ramaworkshop", "run", args[0], "--timeout", timeout.String()) == nil {
			ts.Fatalf("%s ends without an error", args[0])
		}
		if regexp.MustCompile(strings.ReplaceAll(args[1], "TIMEOUT", timeout.String())).MatchString(ts.ReadFile("stderr")) {
			return
		}
	}
	ts.Fatalf("no match for %#q in stderr", args[1])
}

// unhurried is for programs that need a lot of CPU time to fail: on a busy machine the time limit may come first.
func unhurried(ts *testscript.TestScript, neg bool, args []string) {
	var err error
	inTime := eventually(func() bool {
		err = ts.Exec("ramaworkshop", args...)
		return !strings.Contains(ts.ReadFile("stdout"), "did not finish within")
	})
	if !inTime || (err != nil) != neg {
		ts.Fatalf("finished in time: %v; error: %v", inTime, err)
	}
}

func solve(ts *testscript.TestScript, _ bool, args []string) {
	e := exercises.All().Find(args[0])
	if e == nil {
		ts.Fatalf("no exercise %s", args[0])
	}
	text := e.Solution
	if len(args) > 1 {
		text = nil
		for _, w := range e.Wrong() {
			if w.Name == args[1] {
				text = w.Text
			}
		}
	}
	if text == nil {
		ts.Fatalf("%s has no wrong answer %s", args[0], args[1])
	}
	ts.Check(os.WriteFile(file(ts, args[0]), text, 0o644))
}

func solveAll(ts *testscript.TestScript, _ bool, _ []string) {
	solved := 0
	for _, e := range exercises.All().Exercises {
		if e.Commands == "" {
			solve(ts, false, []string{e.ID})
			solved++
		}
	}
	ts.Setenv("SOLVED", fmt.Sprint(solved))
}

func skipCluster(ts *testscript.TestScript, _ bool, _ []string) {
	for _, e := range exercises.All().Exercises {
		if e.Commands != "" {
			ts.Check(ts.Exec("ramaworkshop", "skip", e.ID))
		}
	}
}

// file is where a learner's file is, in the folder that is made by default.
func file(ts *testscript.TestScript, id string) string {
	for _, e := range exercises.All().Exercises {
		if e.ID == id {
			path := "ramaworkshop/*-" + e.Chapter + "/" + id + "/main.go"
			if found, err := filepath.Glob(ts.MkAbs(path)); err == nil && len(found) == 1 {
				return found[0]
			}
		}
	}
	ts.Fatalf("no file of %s", id)
	return ""
}

func edit(ts *testscript.TestScript, _ bool, args []string) {
	path := ts.MkAbs(args[0])
	b, err := os.ReadFile(path)
	ts.Check(err)
	if !strings.Contains(string(b), args[1]) {
		ts.Fatalf("%s does not contain %q", args[0], args[1])
	}
	ts.Check(os.WriteFile(path, []byte(strings.ReplaceAll(string(b), args[1], args[2])), 0o644))
}

var took = regexp.MustCompile(`\(\d+ ms\)`)

func shows(ts *testscript.TestScript, neg bool, args []string) {
	got := took.ReplaceAllString(ts.ReadFile("stdout"), "(N ms)")
	got = strings.ReplaceAll(got, ts.Getenv("WORK"), "HOME")
	want := ts.ReadFile(args[0])
	if got != want && !neg && *rewrite {
		ts.Check(rewriteFile(filepath.Join("testdata", ts.Name()+".txtar"), args[0], got))
		return
	}
	if (got == want) == neg {
		ts.Fatalf("unexpected output:\n%s", diff.Diff(args[0], []byte(want), "stdout", []byte(got)))
	}
}

var rewrite = flag.Bool("rewrite", os.Getenv("UPDATE_SCRIPTS") != "", "regenerate the expected output")

// rewriteFile replaces a file inside of a script.
func rewriteFile(script, name, text string) error {
	a, err := txtar.ParseFile(script)
	if err != nil {
		return err
	}
	for i := range a.Files {
		if a.Files[i].Name == name {
			a.Files[i].Data = []byte(text)
		}
	}
	return os.WriteFile(script, txtar.Format(a), 0o644)
}
