package classview

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest/fakeclass"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
)

//go:generate go test -tags medium -vet=off . -run Screens -rewrite

var rewrite = flag.Bool("rewrite", false, "rewrite the golden file")

func noEnv(string) string { return "" }

func classOptions(dir string) Options {
	r := &class.Reader{Catalog: exercises.All(), Paths: []string{dir}, StuckAfter: 10 * time.Minute}
	return Options{Catalog: r.Catalog, Read: r.Read, Width: 80, Height: 24}
}

func TestClassViewReportsAMissingDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "class")
	m := New(classOptions(dir), noEnv)
	m.Width, m.Height = 80, 24
	check := func(missing bool) {
		t.Helper()
		m.class = m.Read()
		text := ansi.Strip(strings.Join(m.render(), "\n"))
		for phrase, want := range map[string]bool{
			"cannot read the exports": missing, "Nobody is stuck": !missing, "Waiting for learners": !missing,
		} {
			if strings.Contains(text, phrase) != want {
				t.Errorf("shows %q = %v, want %v:\n%s", phrase, !want, want, text)
			}
		}
	}
	check(true)
	if err := os.MkdirAll(filepath.Join(dir, "skipped"), 0o755); err != nil {
		t.Fatal(err)
	}
	check(false)
}

func TestClassViewShowsHintsWithoutAttempts(t *testing.T) {
	file := filepath.Join(t.TempDir(), "Ada.json")
	if err := os.WriteFile(file, []byte(`{"version": 1, "exported_at": "2026-01-05T10:11:00Z",
		"exercises": {"fib": {"hints": 4, "active_at": "2026-01-05T10:00:00Z"}},
		"current": {"exercise": "fib", "chapter": "dataflow", "hints": 4}}`), 0o644); err != nil {
		t.Fatal(err)
	}
	m := New(classOptions(file), noEnv)
	m.class = m.Read()
	if text := tuitest.PlainLines(m.render()); !strings.Contains(text, "fib  11 min  4 hints\n") {
		t.Errorf("want the time and the hints, without a finding:\n%s", text)
	}
}

func TestStuckLearnersWhoArePresentComeFirst(t *testing.T) {
	dir := t.TempDir()
	for n := range 2 {
		fakeclass.WriteLearner(t, dir, n, 1)
	}
	m := New(classOptions(dir), noEnv)
	m.class = m.Read()
	for i, age := range []time.Duration{time.Hour, 0} {
		m.class.Learners[i].Stuck, m.class.Learners[i].SeenAt = true, new(m.now.Add(-age))
	}
	if rows := m.stuckRows(); strings.Contains(rows[0], "(away)") || !strings.Contains(strings.Join(rows, ""), "(away)") {
		t.Errorf("got %q", rows)
	}
}

func TestClassScreensFitAndHideNames(t *testing.T) {
	dir := t.TempDir()
	for n := range 60 {
		fakeclass.WriteLearner(t, dir, n, n%26)
	}
	m := New(classOptions(dir), noEnv)
	const odd = "\x1b[2J\n\u202e名"
	m.class = m.Read()
	l := m.class.Learners[0]
	l.Name, l.Current.Exercise = "Pupil"+odd, odd
	l.Current.Finding.Description, m.class.Findings[0].Description = odd, odd
	m.Join = "ramaworkshop progress share http://192.0.2.7:7070/k7mp-x3qa --name NAME"
	m.JoinWarning = "Traffic is not encrypted."
	m.class.Skipped = []class.SkippedFile{{File: "Pupil" + odd, Reason: odd}}
	for _, size := range [][2]int{{classMinWidth, classMinHeight}, {80, 24}, {120, 36}} {
		m.Width, m.Height = size[0], size[1]
		for _, key := range strings.Fields("1 pgdown 2 3 4 esc n 1 2 3 4 esc n") {
			m.press(key)
			lines := m.render()
			for _, line := range lines {
				if draw.Width(line) != m.Width || strings.Contains(line, "\x1b[2J") ||
					strings.ContainsFunc(ansi.Strip(line), value.IsControl) {
					t.Errorf("%v after %s: bad line %q", size, key, line)
				}
			}
			text := ansi.Strip(strings.Join(lines, "\n"))
			if strings.Contains(text, "Pupil") != (!m.HideNames && m.expandedSection != 3) ||
				m.expandedSection == 0 && !strings.Contains(text, "4 Skipped files") {
				t.Errorf("%v after %s:\n%s", size, key, text)
			}
		}
	}
	m.Width, m.Height = 80, 24
	for _, key := range []string{"1", "end", "home", "esc"} {
		if m.press(key); strings.Contains(ansi.Strip(m.render()[1]), "· end") != (key == "end") {
			t.Errorf("after %s, the title is %q", key, m.render()[1])
		}
	}
	const golden = "../../testdata/class-80x24.txt"
	got := tuitest.PlainLines(m.render())
	if *rewrite {
		if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(golden); got != string(want) {
		t.Errorf("the screen is\n%s\nand was (%v)\n%s", got, err, want)
	}
	m.Update(classTickMsg(time.Now().Add(classAwayAfter)))
	if !strings.Contains(m.header(), "60 away") {
		t.Errorf("with old exports, the header is %q", m.header())
	}
	if m.Update(classTickMsg(m.now.Add(classSlowRead))); !strings.Contains(m.header(), "no response") {
		t.Errorf("while a read hangs, the header is %q", m.header())
	}
}

// BenchmarkClass200 measures reading and drawing 200 learners who are in the second half of the course.
func BenchmarkClass200(b *testing.B) {
	dir, all := b.TempDir(), len(exercises.All().Exercises)
	for n := range 200 {
		fakeclass.WriteLearner(b, dir, n, all-1-n%(all/2))
	}
	for _, name := range []string{"all-changed", "unchanged"} {
		b.Run(name, func(b *testing.B) {
			m := New(classOptions(dir), noEnv)
			m.Read()
			for b.Loop() {
				if name == "all-changed" {
					m.Options = classOptions(dir)
				}
				m.Update(m.Read())
				m.View()
			}
		})
	}
}
