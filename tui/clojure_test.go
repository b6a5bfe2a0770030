package tui

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// TestClojureKey checks that the C key switches the Source pane and the solution to Clojure. It also checks that the
// learner's file is translated lazily, and only once.
func TestClojureKey(t *testing.T) {
	t.Parallel()
	h, calls := newHarness(t, 100, 60), 0
	h.set.translate = func(ctx context.Context, files []exercises.File) (*program.Translation, error) {
		calls++
		return program.Clojure(ctx, files)
	}
	h.open(countsID).save(countsID, solution(h))
	if calls != 0 {
		t.Error("the file was translated although its source was not in view")
	}
	h.press("6").has("LocalTransform(", "C Clojure/Go")
	h.press("C").has("(defmodule ", "(local-transform>", "not run on Rama").fits()
	if h.press("0", "}"); !regexp.MustCompile(`▸ +\d+ +\(local-transform>`).MatchString(h.text()) {
		t.Errorf("the current statement is not marked:\n%s", h.text())
	}
	h.press("C").has("LocalTransform(")
	if calls != 1 {
		t.Errorf("the file was translated %d times", calls)
	}

	h.press("s").has("identical to the solution").press("C").has("in Clojure", "(defmodule ").fits()
	h.press("C").has("identical to the solution").press("C", "esc").has("(local-transform>")
	h.save(countsID, "package main\n\nvar x = y\n").press("6").has("until it compiles", "main.go:3")
	h.save(countsID, "package main\n").press("6").has("Nothing to show in Clojure")
}

func TestClojureInPlainMode(t *testing.T) {
	t.Parallel()
	f, env := newFolder(t)
	out := transcript(t, f, env, "open "+countsID, "clojure", "solution clojure", "solution clojure", "quit")
	if strings.Count(out, "(defmodule ") != 2 || !strings.Contains(out, "hints left") {
		t.Errorf("want the file, a reminder of the hints, and the solution:\n%s", out)
	}
}
