package workshop

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/fsnotify/fsnotify"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// Saves are watched through the folders of the files, because editors replace files on save;
// and looked for now and then, because some file systems do not tell.
const settle = 15 * time.Millisecond // a save may be several events

// maxSaveTime is how long a file must stay absent or empty before that is reported, because editors remove or truncate
// it during a save.
const maxSaveTime = time.Second

var poll = 2 * time.Second // tests look never

// Saved is a file that a learner saved: Text is main.go's, Beside are the other files of its package, any of which
// may be the one. Start says that all is as the exercise begins: it was reset, or the one that it continues has
// passed. Err says why there is no text, or not all of it: a file is missing, too long, or cannot be read.
type Saved struct {
	Exercise *exercises.Exercise
	Text     []byte
	Beside   []exercises.File
	Start    bool
	Err      error
	// At is when the files were read. They may have changed again by the time the Saved is received.
	At time.Time
}

// Watch tells of saved files until the context ends, and then closes the channel. Files that
// were not changed in content are left out; the latest save counts.
func (f *Folder) Watch(ctx context.Context) (<-chan Saved, error) {
	fs, _ := fsnotify.NewWatcher() // nil after an error
	w := f.newWatcher(fs)
	go w.loop(ctx)
	return w.out, nil
}

func (f *Folder) newWatcher(fs *fsnotify.Watcher) *watcher {
	w := &watcher{f: f, fs: fs, out: make(chan Saved), last: map[string]save{}, emptySince: map[string]time.Time{}}
	if fs != nil {
		w.changed = make(chan struct{}, 1)
		go w.drain()
	}
	w.watchDirs()
	for _, e := range f.Catalog.Exercises {
		if s, err := readSave(f.File(e)); err == nil {
			w.last[e.ID] = s
		}
	}
	return w
}

type watcher struct {
	f    *Folder
	fs   *fsnotify.Watcher // nil where there is none: then it is only polled
	out  chan Saved
	last map[string]save // each as it was told last
	// emptySince has the exercises with a file that has become empty, until that is reported.
	emptySince map[string]time.Time
	changed    chan struct{} // holds a value if fs has reported anything since the last receive
}

// save is what was saved of an exercise; wrong is why it is not whole.
type save struct {
	program
	wrong string
	err   error
	// missingSince is when main.go was found missing. It is zero once that has been reported.
	missingSince time.Time
}

func (s save) same(t save) bool { return s.wrong == t.wrong && s.equal(t.program) }

// empties reports whether s has an empty file that an earlier save did not have.
func (s save) empties(earlier save) bool {
	return s.err == nil && slices.ContainsFunc(s.files(), func(file exercises.File) bool {
		return len(file.Text) == 0 && (earlier.wrong != "" || !slices.ContainsFunc(earlier.files(), file.Equal))
	})
}

// watchDirs watches the folders of the exercises, and those that they lie in. A folder that was removed is watched no
// more, also when it is made again: so this is done before every look.
func (w *watcher) watchDirs() {
	if w.fs == nil {
		return
	}
	dirs := map[string]bool{}
	for _, e := range w.f.Catalog.Exercises {
		for dir := filepath.Dir(w.f.File(e)); !dirs[dir] && len(dir) >= len(w.f.Dir); dir = filepath.Dir(dir) {
			dirs[dir] = true
			_ = w.fs.Add(dir) // where it cannot be, the next look finds what was saved
		}
	}
}

// drain receives from fs until it is closed. It needs its own goroutine, because on Windows fs.Add blocks while events
// or errors are unread.
func (w *watcher) drain() {
	for open := true; open; {
		select {
		case _, open = <-w.fs.Events:
		case _, open = <-w.fs.Errors: // events may have been lost
		}
		select {
		case w.changed <- struct{}{}:
		default:
		}
	}
}

func (w *watcher) loop(ctx context.Context) {
	if w.fs != nil {
		defer w.fs.Close() // runs last: on Windows, it may never return if it coincides with an error
	}
	defer close(w.out)
	tick := time.NewTicker(poll)
	defer tick.Stop()
	var quiet <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.changed:
			quiet = time.After(settle)
		case <-quiet:
			quiet = nil
			w.look(ctx)
		case <-tick.C:
			w.look(ctx)
		}
		if quiet == nil && len(w.emptySince) > 0 {
			quiet = time.After(maxSaveTime)
		}
	}
}

// look tells of every exercise whose files are not as they were told last.
func (w *watcher) look(ctx context.Context) {
	w.watchDirs()
	for _, e := range w.f.Catalog.Exercises {
		at := time.Now()
		now, err := readSave(w.f.File(e))
		last := w.last[e.ID]
		emptySince := cmp.Or(w.emptySince[e.ID], at)
		delete(w.emptySince, e.ID)
		switch {
		case err == nil && now.same(last):
			continue
		case err == nil && now.empties(last) && at.Sub(emptySince) < maxSaveTime:
			w.emptySince[e.ID] = emptySince
			continue
		case err == nil:
		case last.wrong != err.Error(): // the file is reported when it returns, even if it is unchanged
			w.last[e.ID] = save{wrong: err.Error(), missingSince: at}
			continue
		case last.missingSince.IsZero() || at.Sub(last.missingSince) < maxSaveTime:
			continue
		default:
			now = save{wrong: err.Error(), err: err}
		}
		w.last[e.ID] = now
		s := Saved{Exercise: e, Text: now.main, Beside: now.beside, Err: now.err, At: at}
		s.Start = now.err == nil && now.equal(w.f.start(e))
		select {
		case w.out <- s:
		case <-ctx.Done():
			return
		}
	}
}

// readSave reads the files of an exercise. The error is that there is no main.go.
func readSave(path string) (save, error) {
	main, err := textfile.ReadFile(path)
	var tooLarge *textfile.TooLargeError
	if err != nil && !errors.As(err, &tooLarge) {
		return save{}, err
	}
	s := save{program: program{main: main}, err: err}
	if err == nil {
		s.beside, s.err = exercises.Beside(path)
	}
	if s.err != nil {
		s.wrong = s.err.Error()
	}
	return s, nil
}
