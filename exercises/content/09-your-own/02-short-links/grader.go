//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 8

// quiet is how long it takes until all is done, also what is tried again.
const quiet = 2 * time.Minute

func Grade(t *grade.T) {
	l := launch(t, "")
	home := fmt.Sprint("home", t.Seed())
	for _, w := range []wish{
		{home, "https://a.example", ""}, {"go", "https://go.dev", ""}, {"go", "https://go.com", "taken"},
		{home, "https://a.example", ""}, {home, "https://b.example", "taken"}, {"go", "https://go.dev", ""},
	} {
		if !l.wish(w) {
			return
		}
	}
	if !l.follow("", "go", home, "go", "go", home) {
		return
	}
	// A network that loses and repeats what tasks send, and machines that stop.
	for _, faults := range []string{"double", "lose", "stop; delay", "stop; lose; double"} {
		l := launch(t, faults)
		if !l.follow(faults, "go", home, "go", "docs", "go", "go", home, "docs") {
			return
		}
	}
}

// wish is what somebody wants a code to lead to, and what the append is to return.
type wish struct{ code, url, answer string }

// links is a cluster, and what has happened on it.
type links struct {
	t      *grade.T
	c      *Cluster
	urls   map[string]string
	clicks map[string]int
}

func launch(t *grade.T, faults string) *links {
	l := &links{t: t, urls: map[string]string{}, clicks: map[string]int{}}
	if l.c = t.Cluster(); faults != "" {
		l.c = t.ClusterWith(Faults(faults))
	}
	t.NoError("the module launches", l.c.Launch(t.Context(), Links, Launch{Tasks: tasks, Threads: 2}))
	return l
}

// wish asks for a code, and looks at the answer and at the link.
func (l *links) wish(w wish) (ok bool) {
	t := l.t
	before := l.urls[w.code]
	if before == "" {
		l.urls[w.code] = w.url
	}
	acks, err := l.c.Depot("Links", "*links").Append(t.Context(), M{"code": w.code, "url": w.url})
	t.NoError("links are taken", err)
	t.Pass(quiet)
	got := l.read("$$links", w.code)
	at, event, task := l.strayed("$$links", w.code)
	what := fmt.Sprintf("Somebody wanted %q to lead to %s", w.code, w.url)
	t.Check("a code leads where the first one wanted", func(k *grade.C) {
		switch {
		case Equal(got, l.urls[w.code]):
			ok = true
		case event != 0:
			k.FailAt(at, event, "link-elsewhere", "%s. That was written on task %d, and clients look for a code on the task that "+
				"it hashes to.", what, task)
		case got == nil && before == "":
			k.Fail("no-link", "%s, and $$links has nothing at %q yet.", what, w.code)
		case Equal(got, w.url):
			k.Fail("link-taken-over", "%s, and now it does. But it had led to %s before: whoever printed that on a poster "+
				"sends people to somebody else. Look what is there first.", what, before)
		default:
			k.Equal(got, l.urls[w.code], "%s. This is what $$links has at %q then.", what, w.code)
		}
	})
	if !ok {
		return false
	}
	ok = false
	t.Check("who comes too late is told", func(k *grade.C) {
		var answer any = ""
		for _, a := range acks { // whatever the topology is called
			answer = a
		}
		switch {
		case Equal(answer, w.answer):
			ok = true
		case answer == "":
			k.Fail("not-told", "%s. It leads to %s, and stays so. But the append returned nothing, so they believe that the code "+
				"is theirs. AckReturn(\"taken\") in a stream topology tells them.", what, before)
		case answer == "taken" && before == w.url:
			k.Fail("owner-refused", "%s. It does already: the answer was lost, and they ask again. Now they read that the code is "+
				"taken, and it is their own. Only another address is refused.", what)
		case answer == "taken":
			k.Fail("all-refused", "%s, and nobody had it. The link was made, and all the same the append returned \"taken\". Ask "+
				"what is there before you write.", what)
		default:
			k.Equal(answer, w.answer, "%s. This is what the append returned.", what)
		}
	})
	return ok
}

// follow has links followed, and looks whether that is counted.
func (l *links) follow(faults string, codes ...string) (ok bool) {
	t := l.t
	for _, code := range codes {
		_, err := t.Deliver(l.c.Depot("Links", "*clicks"), code)
		if faults == "" {
			t.NoError("clicks are taken", err)
		}
		l.clicks[code]++
	}
	counted := func() bool {
		for _, code := range slices.Sorted(maps.Keys(l.clicks)) {
			n := l.clicks[code]
			if got, _ := l.read("$$clicks", code).(int64); int(got) < n {
				return false
			}
		}
		return true
	}
	for tries := 0; tries < 20 && (tries == 0 || !counted()); tries++ {
		t.Pass(quiet) // what was lost is missed after a minute, and may be lost again
	}
	name, what := "clicks are counted", "Nothing went wrong"
	if faults != "" {
		name += " exactly, whatever fails"
		what = fmt.Sprintf("Things went wrong, as with Faults(%q)", faults)
	}
	t.Check(name, func(k *grade.C) {
		for _, code := range slices.Sorted(maps.Keys(l.clicks)) {
			want := l.clicks[code]
			got := l.read("$$clicks", code)
			n, _ := got.(int64)
			at, event, task := l.strayed("$$clicks", code)
			if ok = Equal(got, want); ok {
				continue
			}
			switch {
			case event != 0:
				k.FailAt(at, event, "click-elsewhere", "A click on %q was counted on task %d, and clients look for a code on the "+
					"task that it hashes to.", code, task)
			case got == nil:
				k.Fail("no-clicks", "%q was followed %d times, and $$clicks has nothing there yet.", code, want)
			case faults == "":
				k.Fail("miscounted", "%q was followed %d times, and $$clicks says %v. Each click is one more: somebody may follow "+
					"the same link again.", code, want, Value(got))
			case int(n) > want:
				k.Fail("clicks-twice", "%s. %q was followed %d times, and advertisers pay for %d clicks. A stream topology takes a "+
					"record again from its beginning when it does not hear that all was done. What has to be exact is for a "+
					"microbatch topology.", what, code, want, n)
			default:
				k.Fail("clicks-lost", "%s. %q was followed %d times, and $$clicks says %d.", what, code, want, n)
			}
			return
		}
	})
	return ok
}

// read reads what a PState has at a key.
func (l *links) read(pstate, key string) (got any) {
	l.t.NoError(pstate+" can be read", l.t.Ask(func() (err error) {
		got, err = l.c.PState("Links", pstate).SelectOne(l.t.Context(), Key(key))
		return err
	}))
	return got
}

// strayed finds a write at a key on another task than the key's own.
func (l *links) strayed(pstate, key string) (at string, event int64, task int) {
	for _, w := range l.t.Writes(pstate) {
		if len(w.Path) > 0 && Equal(w.Path[0], key) && w.Task != grade.TaskOf(key, tasks) {
			return w.At, w.Event, w.Task
		}
	}
	return "", 0, 0
}
