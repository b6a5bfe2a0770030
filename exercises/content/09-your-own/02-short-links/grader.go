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
	t.NoError("links can be appended", err)
	t.Pass(quiet)
	got := l.read("$$links", w.code)
	at, event, task := l.strayed("$$links", w.code)
	what := fmt.Sprintf("A client requested the code %q for %s", w.code, w.url)
	t.Check("a short code always points to its first URL", func(k *grade.C) {
		switch {
		case Equal(got, l.urls[w.code]):
			ok = true
		case event != 0:
			k.FailAt(at, event, "link-elsewhere", "%s. The link was written on task %d, but clients look for a link on the "+
				"task for its short code.", what, task)
		case got == nil && before == "":
			k.Fail("no-link", "%s, but $$links has no entry for %q.", what, w.code)
		case Equal(got, w.url):
			k.Fail("link-taken-over", "%s, and the request overwrote the existing link, which pointed to %s. Anyone who "+
				"published that link now sends people to the wrong site. Check for an existing link before you "+
				"write.", what, before)
		default:
			k.Equal(got, l.urls[w.code], "%s. $$links has the wrong value for %q.", what, w.code)
		}
	})
	if !ok {
		return false
	}
	ok = false
	t.Check("the response indicates whether a short code is taken", func(k *grade.C) {
		var answer any = ""
		for _, a := range acks { // whatever the topology is called
			answer = a
		}
		switch {
		case Equal(answer, w.answer):
			ok = true
		case answer == "":
			k.Fail("not-told", "%s. That short code already points to %s, and your module correctly left the link unchanged. "+
				`But the append returned nothing, so the client assumes that its request succeeded. Use AckReturn("taken") in a `+
				"stream topology to report the conflict.", what, before)
		case answer == "taken" && before == w.url:
			k.Fail("owner-refused", "%s. The client was retrying after a lost response, so that short code already pointed to "+
				`the same URL. Your module wrongly responded with "taken". Reject a request only if the existing URL is `+
				"different.", what)
		case answer == "taken":
			k.Fail("all-refused", "%s, and that short code was not in use. Your module created the link but responded with "+
				`"taken". Check whether the short code is taken before you write the new link, not afterward.`, what)
		default:
			k.Equal(answer, w.answer, "%s. The append returned the wrong value.", what)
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
			t.NoError("clicks can be appended", err)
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
	name, what := "clicks are counted", "No faults were injected"
	if faults != "" {
		name += " exactly, even under faults"
		what = fmt.Sprintf("Faults were injected with Faults(%q)", faults)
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
				k.FailAt(at, event, "click-elsewhere", "A click on the short code %q was counted on task %d, but clients look "+
					"for the count on the task for that short code.", code, task)
			case got == nil:
				k.Fail("no-clicks", "The link %q was clicked %d times, but $$clicks has no entry for it.", code, want)
			case faults == "":
				k.Fail("miscounted", "The link %q was clicked %d times, but $$clicks has %v. Count every click, including "+
					"repeated clicks on the same link.", code, want, Value(got))
			case int(n) > want:
				k.Fail("clicks-twice", "%s. The link %q was clicked %d times, but advertisers are charged for %d clicks. A "+
					"stream topology retries a record from the beginning unless it gets confirmation that processing finished. For "+
					"exactly-once processing, use a microbatch topology.", what, code, want, n)
			default:
				k.Fail("clicks-lost", "%s. The link %q was clicked %d times, but $$clicks has %d.", what, code, want, n)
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
