package workshop_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
)

// modelLearner is a learner's folder, and what the class must show for it.
type modelLearner struct {
	number, renames    int
	path, host, system string
	passive            string // where the folder is while a clone of its disk uses path
	attempts           int
	url                string // "" while sharing is off

	listed bool // set if the class must list the learner
	absent bool // set if it must not
	shown  int  // the most attempts that the class has shown
}

func (l *modelLearner) name() string { return fmt.Sprintf("L%d.%d", l.number, l.renames) }

// classHistory runs random operations on a class. It is also the network between the learners and the server.
type classHistory struct {
	*testing.T
	*rand.Rand
	dir, address string
	server       *class.Server
	learners     []*modelLearner
	faulty       bool            // whether requests can fail in this step
	delayed      []*http.Request // requests that have timed out, and have yet to arrive
}

func (h *classHistory) url() string { return "http://" + h.address + "/" + h.server.Code }

func (h *classHistory) RoundTrip(r *http.Request) (*http.Response, error) {
	fault := -1
	if h.faulty {
		fault = h.IntN(5)
	}
	if r.URL.Host != h.address || fault == 0 {
		return nil, errors.New("connection refused")
	}
	httptrace.ContextClientTrace(r.Context()).WroteHeaders()
	body, _ := io.ReadAll(r.Body)
	r, w := r.Clone(h.Context()), httptest.NewRecorder()
	r.Body = io.NopCloser(bytes.NewReader(body))
	if fault == 1 || fault == 2 {
		h.delayed = append(h.delayed, r)
		return nil, os.ErrDeadlineExceeded
	}
	h.server.ServeHTTP(w, r)
	if fault == 3 { // the response is lost
		return nil, os.ErrDeadlineExceeded
	}
	return w.Result(), nil
}

func (h *classHistory) deliverOne() {
	i := h.IntN(len(h.delayed))
	h.server.ServeHTTP(httptest.NewRecorder(), h.delayed[i])
	h.delayed = slices.Delete(h.delayed, i, i+1)
}

// use runs one command in l's folder, on l's machine.
func (h *classHistory) use(l *modelLearner, command func(f *workshop.Folder)) {
	must(h, os.Rename(l.passive, l.path))
	workshop.SetMachine(h.T, l.host, l.system)
	f := &workshop.Folder{Dir: l.path, Catalog: exercises.All()}
	command(f)
	f.FlushSharing(suite.Patience)
	must(h, os.Rename(l.path, l.passive))
}

func (h *classHistory) newPath() string {
	dir, err := filepath.EvalSymlinks(h.TempDir())
	must(h, err)
	return filepath.Join(dir, "workshop")
}

func (h *classHistory) add(l modelLearner) *modelLearner {
	l.number, l.passive, l.listed, l.absent, l.shown = len(h.learners), h.newPath(), false, false, 0
	h.learners = append(h.learners, &l)
	return &l
}

// exported updates the model after a command that has tried to export.
func (h *classHistory) exported(l *modelLearner) {
	if l.url == "" {
		return
	}
	l.absent, l.listed = false, !h.faulty && l.url == h.url()
	if l.listed {
		l.shown = l.attempts
		if got := h.entries()[l.number]; len(got) != 1 || got[0].Name != l.name() {
			h.Fatalf("%s has %d entries after an export, or one with an old name", l.name(), len(got))
		}
	}
}

// attempt adds an attempt to the progress in dir, and returns the fields of the progress file.
func (h *classHistory) attempt(l *modelLearner, dir string) string {
	l.attempts++
	progress := fmt.Sprintf(`"version": 1, "exercises": {"fib": {"attempts": %d, "active_at": "2000-01-01T00:00:00Z"}}`,
		l.attempts)
	must(h, os.WriteFile(filepath.Join(dir, ".ramaworkshop", "progress.json"), []byte("{"+progress+"}"), 0o644))
	return progress
}

func (h *classHistory) work(l *modelLearner) {
	wasListed := l.listed
	h.use(l, func(f *workshop.Folder) {
		h.attempt(l, f.Dir)
		f.Publish()
	})
	h.exported(l)
	l.listed = l.listed || wasListed
}

func (h *classHistory) join(l *modelLearner) {
	h.use(l, func(f *workshop.Folder) {
		must(h, f.SetName(l.name()))
		f.FlushSharing(suite.Patience) // keeps the order of the requests, and so the history, repeatable
		if err := f.Share(h.url()); err == nil {
			l.url = h.url()
		} else if !h.faulty {
			h.Fatal(err)
		}
	})
	l.absent = false
	h.exported(l)
}

func (h *classHistory) stop(l *modelLearner) {
	h.use(l, func(f *workshop.Folder) {
		remove, err := f.StopSharing()
		must(h, err)
		if err = remove(); (err != nil) != (len(f.Unremoved()) > 0) {
			h.Fatalf("the error is %v, but the unremoved exports are %v", err, f.Unremoved())
		}
		l.absent = l.absent || err == nil || !h.faulty && l.url == h.url()
		l.url, l.listed = "", false
	})
}

func (h *classHistory) newLearner() {
	l := h.add(modelLearner{path: h.newPath(), host: fmt.Sprint(h.Int()), system: "system"})
	must(h, os.MkdirAll(filepath.Join(l.passive, ".ramaworkshop"), 0o755))
	if h.IntN(2) == 0 {
		h.work(l)
		h.join(l)
		return
	}
	h.addReleasedFiles(l)
}

// addReleasedFiles writes what v0.5.0 left in the learner's folder and in the class directory: settings without a class
// ID, and an export without a sequence number.
func (h *classHistory) addReleasedFiles(l *modelLearner) {
	l.url = h.url()
	settings := fmt.Sprintf(`{"name": %q, "share": {"url": %q, "seed": %q, "machine": %q, "path": %q}}`,
		l.name(), l.url, l.host, l.system+l.host, l.path)
	must(h, os.WriteFile(filepath.Join(l.passive, ".ramaworkshop", "settings.json"), []byte(settings), 0o600))

	progress := h.attempt(l, l.passive)
	token := fmt.Sprintf("%x", sha256.Sum256([]byte("token "+l.host+l.path)))
	id := fmt.Sprintf("%.10x", sha256.Sum256([]byte(token)))
	export := fmt.Sprintf(`{%s, "name": %q, "share_id": %q, "current": {"exercise": "fib", "attempts": %d}}`,
		progress, l.name(), id, l.attempts)
	must(h, os.WriteFile(filepath.Join(h.dir, "learner-"+id+".json"), []byte(export), 0o600))
	l.listed, l.shown = true, l.attempts
}

// copy gives a copy of l's folder, or of its whole disk, to a new learner.
func (h *classHistory) copy(l *modelLearner) {
	c := h.add(*l)
	must(h, os.CopyFS(c.passive, os.DirFS(l.passive)))
	switch h.IntN(3) {
	case 0:
		c.path = h.newPath()
		h.use(l, func(*workshop.Folder) { h.join(c) })
	case 1:
		c.host = fmt.Sprint(h.Int())
		h.join(c)
	default: // this looks like a new name for l, so l may be missing until its next export
		l.listed = false
		h.join(c)
	}
}

func (h *classHistory) step() {
	l := h.learners[h.IntN(len(h.learners))]
	export := func() {
		h.use(l, (*workshop.Folder).Publish)
		h.exported(l)
	}
	restart := func() { h.server = newServer(h.T, h.dir) }
	operations := []struct {
		name   string
		weight int
		do     func()
	}{
		{"work", 6, func() { h.work(l) }},
		{"join", 4, func() { h.join(l) }},
		{"stop", 3, func() { h.stop(l) }},
		{"rename", 2, func() { l.renames++; h.join(l) }},
		{"new host name", 1, func() { l.host += "-2"; export() }},
		{"new machine ID", 1, func() { l.system += "-2"; export() }},
		{"move", 1, func() { l.path = h.newPath(); export() }},
		{"copy", 1, func() { h.copy(l) }},
		{"new learner", 1, h.newLearner},
		{"restart", 2, restart},
		{"new address", 1, func() { h.address = "x" + h.address }},
		{"new code", 1, func() { must(h, os.Remove(filepath.Join(h.dir, ".join-code"))); restart() }},
		{"late request", 6 * min(1, len(h.delayed)), h.deliverOne},
	}
	for {
		if o := operations[h.IntN(len(operations))]; h.IntN(6) < o.weight {
			h.faulty = h.IntN(2) == 0
			h.Logf("%s: %s, faults: %t", l.name(), o.name, h.faulty)
			o.do()
			return
		}
	}
}

// entries returns the learners of the class by their number.
func (h *classHistory) entries() map[int][]*class.Learner {
	entries := map[int][]*class.Learner{}
	for _, l := range class.Read(exercises.All(), []string{h.dir}, time.Hour).Learners {
		var number int
		_, err := fmt.Sscanf(l.Name, "L%d.", &number)
		must(h, err)
		entries[number] = append(entries[number], l)
	}
	return entries
}

func (h *classHistory) check() {
	entries := h.entries()
	for _, l := range h.learners {
		got := entries[l.number]
		if l.absent && len(got) > 0 || l.listed && len(got) != 1 {
			h.Fatalf("%+v has %d entries", l, len(got))
		}
		if l.listed {
			if got[0].Current.Attempts < l.shown {
				h.Fatalf("%+v went back to %d attempts", l, got[0].Current.Attempts)
			}
			l.shown = got[0].Current.Attempts
		}
	}
}

// TestClassHistories checks that each learner has one entry, which never goes back to older progress, and which stays
// removed after the learner has stopped sharing.
func TestClassHistories(t *testing.T) {
	for seed := range uint64(suite.Size(4, 150)) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := &classHistory{T: t, Rand: rand.New(rand.NewPCG(seed, 0)), dir: t.TempDir(), address: "teacher.test"}
				h.server = newServer(t, h.dir)
				workshop.SetClassTransport(t, h)
				h.newLearner()
				for range 50 {
					h.step()
					h.check()
					time.Sleep(time.Second) // resets the rate limits
				}
				h.faulty = false
				for _, l := range h.learners {
					off := l.url == ""
					if h.join(l); off {
						h.stop(l)
					}
				}
				for len(h.delayed) > 0 {
					time.Sleep(time.Second)
					h.deliverOne()
					h.check()
				}
				h.check()
			})
		})
	}
}
