package tui

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/charmbracelet/colorprofile"
	"github.com/hinshun/vt10x"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

//go:generate go test -tags medium -vet=off . -run Documentation|Screens|PlainTranscript -rewrite

var rewrite = flag.Bool("rewrite", false, "write the goldens anew")

// driver runs the program as a learner sees it: keys go in, a screen comes out.
type driver struct {
	t      testing.TB
	folder *workshop.Folder
	grader *fakeGrader
	w, h   int

	mu    sync.Mutex
	term  vt10x.Terminal
	raw   strings.Builder
	first time.Time // of the output
	shown string    // the screen, or "" if there has been output since it was read

	in     *io.PipeWriter
	done   chan error
	err    error
	began  time.Time
	cancel context.CancelFunc

	watched bool // the program is known to watch the folder
}

// Write takes the program's output.
func (d *driver) Write(b []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.first.IsZero() {
		d.first = time.Now()
	}
	d.raw.Write(b)
	d.shown = ""
	// The output is not a terminal in raw mode, so the program counts on line feeds being mapped.
	if _, err := d.term.Write(bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n"))); err != nil {
		return 0, err
	}
	return len(b), nil
}

// newFolder makes a learner's folder in a home of its own.
func newFolder(t testing.TB) (f *workshop.Folder, env []string) {
	t.Helper()
	home := t.TempDir()
	f, err := workshop.Open(filepath.Join(home, "ramaworkshop"))
	if err != nil {
		t.Fatal(err)
	}
	return f, []string{"HOME=" + home, "TERM=xterm-256color"}
}

// start opens the workshop on a window of w × h. change may change the options.
func start(t testing.TB, w, h int, change func(o *Options)) *driver {
	t.Helper()
	f, env := newFolder(t)
	d := newDriver(t, w, h)
	d.folder, d.grader = f, &fakeGrader{hold: make(chan struct{})}
	o := Options{
		Folder: f, Grader: d.grader, Env: env, Editor: "vim", NoMotion: true,
		Width: w, Height: h, Profile: colorprofile.NoTTY,
	}
	if change != nil {
		change(&o)
	}
	d.folder = o.Folder
	d.run(func(ctx context.Context, in io.Reader, out io.Writer) error {
		o.In, o.Out = in, out
		return Run(ctx, o)
	})
	return d
}

func newDriver(t testing.TB, w, h int) *driver {
	return &driver{
		t: t, w: w, h: h, term: vt10x.New(vt10x.WithSize(w, h), vt10x.WithWriter(io.Discard)),
		done: make(chan error, 1), began: time.Now(),
	}
}

// run runs a program on the driver's terminal, to its end at the latest with that of the test.
func (d *driver) run(program func(ctx context.Context, in io.Reader, out io.Writer) error) {
	in, keys := io.Pipe()
	d.in = keys
	ctx, cancel := context.WithCancel(context.Background())
	d.cancel = cancel
	go pprof.Do(ctx, pprof.Labels("driver", d.label()), func(ctx context.Context) { d.done <- program(ctx, in, d) })
	d.t.Cleanup(func() {
		cancel()
		d.in.Close()
		d.wait()
	})
}

// label identifies the goroutines of the driver's program in a profile.
func (d *driver) label() string { return fmt.Sprintf("<%p>", d) }

// watching waits until the program watches the folder. It starts to after the first frame, which the screen does not
// show, and it does not report earlier saves.
func (d *driver) watching() {
	d.t.Helper()
	d.watched = d.watched || d.poll(func() bool {
		var profile strings.Builder
		_ = pprof.Lookup("goroutine").WriteTo(&profile, 1) // a Builder does not fail
		return slices.ContainsFunc(strings.Split(profile.String(), "\n\n"), func(stack string) bool {
			return strings.Contains(stack, d.label()) && strings.Contains(stack, "workshop.(*watcher).loop")
		})
	})
	if !d.watched {
		d.t.Fatal("the program does not watch the folder")
	}
}

// wait waits for the program's end and returns its error.
func (d *driver) wait() error {
	if d.done == nil {
		return d.err
	}
	select {
	case d.err = <-d.done:
		d.done = nil
	case <-time.After(suite.Patience):
		d.t.Error("the program does not end")
	}
	return d.err
}

// keyBytes are what a terminal sends for keys. esc is in the kitty encoding: a bare ESC also starts other keys, and only
// a pause after it distinguishes them.
var keyBytes = map[string]string{
	"enter": "\r", "esc": "\x1b[27u", "tab": "\t", "shift+tab": "\x1b[Z", "up": "\x1b[A", "down": "\x1b[B",
	"right": "\x1b[C", "left": "\x1b[D", "space": " ", "ctrl+c": "\x03", "ctrl+p": "\x10", "ctrl+n": "\x0e",
	"backspace": "\x7f", "pgdown": "\x1b[6~", "ctrl+d": "\x04",
}

// press presses keys, by their names.
func (d *driver) press(keys ...string) *driver {
	d.t.Helper()
	for _, k := range keys {
		b, ok := keyBytes[k]
		if !ok {
			b = k
		}
		if _, err := io.WriteString(d.in, b); err != nil {
			d.t.Fatalf("press %s: %v", k, err)
		}
	}
	return d
}

// settle waits until the screen has not changed for a number of polls, which take longer on a busy machine. It gives
// unwanted changes a chance to appear; to wait for a wanted one, use sees.
func (d *driver) settle() *driver {
	last, same := d.screen(), 0
	d.poll(func() bool {
		if s := d.screen(); s != last {
			last, same = s, 0
		}
		same++
		return same > 16
	})
	return d
}

// wrote reports what the program has written so far, with all that moves the cursor.
func (d *driver) wrote() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.raw.String()
}

// poll waits until f holds, and reports whether it did in time.
func (d *driver) poll(f func() bool) bool {
	for deadline := time.Now().Add(suite.Patience); time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		if f() {
			return true
		}
	}
	return false
}

// screen is what is on the window.
func (d *driver) screen() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.shown != "" {
		return d.shown
	}
	d.term.Lock()
	defer d.term.Unlock()
	lines := make([]string, d.h)
	for y := range lines {
		row := make([]rune, d.w)
		for x := range row {
			if row[x] = d.term.Cell(x, y).Char; row[x] == 0 {
				row[x] = ' '
			}
		}
		lines[y] = strings.TrimRight(string(row), " ")
	}
	d.shown = strings.Join(lines, "\n") + "\n"
	return d.shown
}

// sees waits for texts to be on the screen.
func (d *driver) sees(texts ...string) *driver {
	d.t.Helper()
	for _, s := range texts {
		if !d.poll(func() bool { return strings.Contains(d.screen(), s) }) {
			d.t.Fatalf("%q is not on the screen:\n%s", s, d.screen())
		}
	}
	return d
}

// misses waits for texts to be off the screen.
func (d *driver) misses(texts ...string) *driver {
	d.t.Helper()
	for _, s := range texts {
		if !d.poll(func() bool { return !strings.Contains(d.screen(), s) }) {
			d.t.Fatalf("%q is still on the screen:\n%s", s, d.screen())
		}
	}
	return d
}

// exercise is an exercise of the folder.
// passed is what screens say when n exercises are passed.
func (d *driver) passed(n int) string {
	return strconv.Itoa(n) + " of " + strconv.Itoa(len(d.folder.Catalog.Exercises)) + " exercises passed"
}

func (d *driver) exercise(id string) *exercises.Exercise {
	d.t.Helper()
	e := d.folder.Catalog.Find(id)
	if e == nil {
		d.t.Fatalf("there is no exercise %s", id)
	}
	return e
}

// open goes to an exercise by the filter of the chapters.
func (d *driver) open(id string) *driver {
	d.t.Helper()
	d.sees("ramaworkshop").press("/").sees("find:")
	return d.press(id).sees("find: "+id).press("enter", "enter").sees("1 Exercise").settle()
}

// save saves an exercise's file, as an editor does: beside it, and then in its place.
func (d *driver) save(id, text string) *driver {
	d.t.Helper()
	d.watching()
	path := d.folder.File(d.exercise(id))
	if err := os.WriteFile(path+"~", []byte(text), 0o644); err != nil {
		d.t.Fatal(err)
	}
	if err := os.Rename(path+"~", path); err != nil {
		d.t.Fatal(err)
	}
	return d
}

// golden waits for the screen to be the one in testdata.
func (d *driver) golden(name string) *driver {
	d.t.Helper()
	d.settle()
	want, err := os.ReadFile(filepath.Join("testdata", name+".txt"))
	var got string
	d.poll(func() bool {
		got = d.screen()
		return got == string(want) || *rewrite || err != nil
	})
	compareGolden(d.t, name, got)
	return d
}

func compareGolden(t testing.TB, name, got string) {
	t.Helper()
	suite.Golden(t, filepath.Join("testdata", name+".txt"), got)
}
