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

// docs and home are the short codes of two links. They are chosen so that docs hashes to the same task as the short
// code "go", and home hashes to a different task.
var docs, home = nameOn("docs", "go", 0), nameOn("home", "go", 1)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	l := open(t)
	for _, c := range []struct{ code, url string }{
		{home, "https://a.example"}, {"go", "https://go.dev"}, {"go", "https://go.com"}, {home, "https://a.example"},
		{home, "https://b.example"}, {docs, "https://go.dev"}, {"go", "https://go.com"}, {"go", "https://go.dev"},
	} {
		if !l.claim(c.code, c.url) {
			return
		}
	}
	_ = l.click("go", home, "go", "go", docs, home) && l.click(home, "go") && l.unclaimed() && l.race() &&
		everyFault(t, func(t *grade.T) {
			l := open(t)
			_ = l.claim("go", "https://go.dev") && l.claim("go", "https://go.com") && l.click("go", "go")
		}) && t.Separately(manyLinks)
}

// The links type holds a test cluster and the expected contents of the module's PStates.
type links struct {
	t      *grade.T
	c      *Cluster
	urls   map[string]string
	clicks map[string]int
}

func open(t *grade.T) *links {
	return &links{t: t, c: launch(t, Links), urls: map[string]string{}, clicks: map[string]int{}}
}

// claim requests a short code for a URL, and checks the stored link and the response.
func (l *links) claim(code, url string) (ok bool) {
	t := l.t
	before := l.urls[code]
	if before == "" {
		l.urls[code] = url
	}
	var acks Acks
	requested := t.Span(func() { acks = request(t, l.c.Depot("Links", "*links"), M{"code": code, "url": url}) })
	t.Settle()
	got := l.read("$$links", code)
	what := fmt.Sprintf("A client requested the code %q for %s", code, url)
	t.Check(named(t, "a short code always points to its first URL"), func(k *grade.C) {
		if ok = Equal(got, l.urls[code]); ok {
			return
		}
		switch w, stray := strayed(t, "$$links", code); {
		case stray:
			k.FailAt(w.At, w.Event, "link-elsewhere", "%s. The link was written on task %d, but clients look for a link on "+
				"the task for its short code.", what, w.Task)
		case got == nil && before == "":
			k.Fail("no-link", "%s, but $$links has no entry for %q.", what, code)
		case Equal(got, url):
			k.Fail("link-taken-over", "%s, and the request overwrote the existing link to %s.", what, before)
		}
		k.Equal(got, l.urls[code], "%s. $$links has the wrong value for %q.", what, code)
	})
	if !ok {
		return false
	}
	t.Check(named(t, "the response indicates whether a short code is taken"), func(k *grade.C) {
		k.During(requested)
		taken := l.urls[code] != url
		switch ok = responds(acks, "taken") == taken; {
		case ok:
		case taken:
			k.Fail("not-told", "%s. That short code already points to %s, so the response must be "+
				`"taken", but the append returned %v.`, what, before, Value(acks))
		case before == url:
			k.Fail("owner-refused", `%s, and got the response "taken". The code already pointed to the same URL, so the `+
				"request must succeed.", what)
		default:
			k.Fail("all-refused", `%s, and got the response "taken", although that short code was not in use.`, what)
		}
	})
	return ok
}

// race sends several concurrent requests for the same short link. Any of the requests may win.
func (l *links) race() (ok bool) {
	t := l.t
	urls := []string{"https://a.example", "https://b.example", "https://c.example", "https://d.example"}
	var responses []*Future
	t.Slow(2 * time.Second)
	for _, url := range urls {
		responses = append(responses, l.c.Depot("Links", "*links").AppendAsync(t.Context(), M{"code": "new", "url": url}))
	}
	winners := L{}
	for i, r := range responses {
		acks, err := r.Wait(t.Context())
		t.NoError("records can be appended", err)
		if !responds(acks, "taken") {
			winners = append(winners, urls[i])
		}
	}
	t.Slow(0)
	got := l.read("$$links", "new")
	t.Check("only one of several concurrent requests wins", func(k *grade.C) {
		if ok = Equal(winners, L{got}); !ok {
			k.Fail("several-winners", "Four clients requested the same code at the same time. The code now points to %v. "+
				`Only that request may succeed, but those without the response "taken" were %v.`, Value(got), Value(winners))
		}
	})
	return ok
}

// unclaimed() appends a click on a short link that was never created. The module may count or ignore the click, but
// must not fail.
func (l *links) unclaimed() (ok bool) {
	_, err := l.t.Deliver(l.c.Depot("Links", "*clicks"), "typo")
	l.t.Settle()
	l.t.Check("a click on an unclaimed code does not fail", func(k *grade.C) {
		if ok = err == nil && !l.t.Failing(); !ok {
			k.Fail("unknown-code-fails", `A click on the code "typo", which has no link, could not be processed. You can `+
				"count such a click or ignore it, but it must not fail.")
		}
	})
	return ok && l.click("go")
}

// The click method appends one click record for each short code, all in one microbatch. It then checks the click
// counts.
func (l *links) click(codes ...string) (ok bool) {
	t := l.t
	t.Together(l.c, Links, func() {
		for _, code := range codes {
			if _, err := t.Deliver(l.c.Depot("Links", "*clicks"), code); l.t.Faults() == "" {
				t.NoError("records can be appended", err)
			}
			l.clicks[code]++
		}
	})
	t.Settle()
	t.Check(named(t, "clicks are counted exactly"), func(k *grade.C) {
		for _, code := range slices.Sorted(maps.Keys(l.clicks)) {
			if got := l.read("$$clicks", code); !Equal(got, l.clicks[code]) {
				l.miscounted(k, code, got, l.clicks[code])
				k.Equal(got, l.clicks[code], "$$clicks has the wrong count for %q.", code)
				return
			}
		}
		ok = true
	})
	return ok
}

// miscounted() explains why a link's click count is wrong.
func (l *links) miscounted(k *grade.C, code string, got any, want int) {
	n, _ := got.(int64)
	what := fmt.Sprintf("$$clicks has the wrong count for %q. Each click must count exactly once.", code)
	switch w, stray := strayed(l.t, "$$clicks", code); {
	case stray:
		k.FailAt(w.At, w.Event, "click-elsewhere", "A click on the short code %q was counted on task %d, but clients look "+
			"for the count on the task for that short code.", code, w.Task)
	case l.t.Reran() && int(n) > want && !l.t.Batched(Links, "$$clicks"):
		k.Fail("clicks-rerun", "%s A click has no ID, so a stream topology cannot recognize one that it has already "+
			"counted.", what)
	case l.t.Faults() != "" && int(n) > want:
		k.Fail("clicks-twice", "%s", what)
	case l.t.Faults() != "":
		k.Fail("clicks-lost", "%s", what)
	case got == nil:
		k.Fail("no-clicks", "The link %q was clicked, but $$clicks has no entry for it.", code)
	default:
		k.Fail("miscounted", "%s", what)
	}
}

func (l *links) read(pstate, key string) any {
	return selectAll(l.t, l.c, "Links", pstate, Key(key))[0]
}

// manyLinks creates many short links and checks the stored data. After 40 simulated days, it requests short codes that
// are already in use.
func manyLinks(t *grade.T) {
	const url = "https://go.dev/doc"
	c, urls, clicks := singleTask(t, Links), map[string]string{}, map[string]int{}
	m := comparison{t, "many links with similar codes and URLs are kept apart",
		"Over 100 codes were claimed. Some were clicked, and requested again 40 days later."}
	claim := func(code, url string) {
		record := M{"code": code, "url": url}
		if t.Omits(record) {
			return
		}
		if _, claimed := urls[code]; !claimed {
			urls[code] = url
		}
		acks := request(t, c.Depot("Links", "*links"), record)
		m.equal(M{"taken": responds(acks, "taken")}, M{"taken": urls[code] != url},
			"The code %q belongs to %q, and a request for %q got the wrong response.", code, urls[code], url)
	}
	click := func(code string, times int) {
		for range times {
			if _, claimed := urls[code]; !t.Omits(code) && claimed {
				feed(t, c.Depot("Links", "*clicks"), code)
				clicks[code]++
			}
		}
	}
	similar := []string{
		url, "https://go.dev/Doc", url + "/", url + "?a", url + "#a", "http://go.dev/doc", "https://go.dev/dod", "", url,
	}
	for i, code := range lookalikes {
		claim(code, similar[i%len(similar)])
	}
	for i := range plenty {
		claim(fmt.Sprint("code ", i), url)
	}
	for round := range 2 {
		t.Together(c, Links, func() {
			for i, code := range lookalikes {
				click(code, 1+i%3)
			}
			click("ann", round*plenty)
		})
		if round == 0 {
			idle(t, c, Links)
			for i, other := range similar {
				claim("ann", other)
				claim(lookalikes[i], url)
			}
		}
	}
	t.Settle()
	for _, code := range slices.Sorted(maps.Keys(urls)) {
		m.stored(c.PState("Links", "$$links"), "$$links", code, urls[code])
	}
	for _, code := range slices.Sorted(maps.Keys(clicks)) {
		m.stored(c.PState("Links", "$$clicks"), "$$clicks", code, clicks[code])
	}
}

var remedies = []grade.Advice{
	{Code: "clicks-rerun", Text: "Count the clicks in a microbatch topology, which applies each record exactly once."},
}
