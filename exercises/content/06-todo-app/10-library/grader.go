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

const (
	libraryTasks = 8
	// quiet is how long the grader waits for all processing to finish, including retries.
	quiet = 2 * time.Minute
)

func Grade(t *grade.T) {
	t.Advise(libraryRemedies...)
	d := openLibrary(t, "")
	dune := fmt.Sprint("Dune ", t.Seed())
	for _, s := range []visit{
		{Borrow{dune, "alice"}, nil}, {Borrow{"Emma", "alice"}, nil}, {Borrow{dune, "bob"}, "lent"},
		{Return{dune, "bob"}, nil}, {Borrow{dune, "alice"}, nil}, {Return{dune, "alice"}, nil},
		{Return{dune, "alice"}, nil}, {Borrow{dune, "bob"}, nil}, {Return{dune, "alice"}, nil},
	} {
		if !d.visits(s) {
			return
		}
	}
	for _, command := range []any{Borrow{"Emma", "carol"}, Return{"Emma", "carol"}} {
		underEachFault(t, func(d *desk) { d.interrupted(command) })
	}
	if !openLibrary(t, "").hurried() || !openLibrary(t, "").neverLent() {
		return
	}
	// Send several commands in a row, so that a later command can overtake the retry of a failed one.
	underEachFault(t, func(d *desk) {
		for _, command := range []any{Borrow{"Emma", "carol"}, Return{"Emma", "carol"}, Borrow{"Emma", "bob"}} {
			d.takes(command)
		}
		d.consistent("Emma")
	})
	for _, faults := range []string{"lose; double", "stop; delay", "stop; lose; double; delay"} {
		if !openLibrary(t, faults).inStep() {
			return
		}
	}
	checkLibraryEdges(t)
	t.Explore("rerun", 1, lentAgain)
}

// lentAgain lends a book to a second reader after the first has returned it.
func lentAgain(t *grade.T) {
	d := openLibrary(t, "")
	d.faults = t.Faults()
	for _, command := range []any{Borrow{"Emma", "carol"}, Return{"Emma", "carol"}, Borrow{"Emma", "bob"}} {
		d.takes(command)
		t.Settle()
	}
	// Check only that $$books and $$readers agree. Either bob or carol may end up with the book, because a fault can
	// make carol's Borrow run again.
	d.consistent("Emma")
}

// apply records a Borrow or Return command in d.lentTo, the grader's model of the expected state.
func (d *desk) apply(book, reader string, borrows bool) {
	switch had := d.lentTo[book]; {
	case borrows && had == "":
		d.lentTo[book] = reader
	case !borrows && had == reader:
		delete(d.lentTo, book)
	}
}

// underEachFault runs a scenario once for each place at which a single fault can occur.
func underEachFault(t *grade.T, scenario func(d *desk)) {
	t.Explore("stop; lose; double; delay", 1, func(t *grade.T) {
		var d *desk
		t.WithoutFaults(func() { d = openLibrary(t, "") })
		d.faults = t.Faults()
		scenario(d)
	})
}

// visit is a command and its expected response.
type visit struct {
	command any
	answer  any
}

// desk holds a test cluster and a model of who has borrowed each book.
type desk struct {
	t       *grade.T
	c       *Cluster
	faults  string
	lentTo  map[string]string
	readers []string
	visit   grade.Span // of the latest call of visits
	// races has the concurrent commands for each book in contested.
	races map[string]grade.Span
}

func openLibrary(t *grade.T, faults string) *desk {
	d := &desk{t: t, faults: faults, lentTo: map[string]string{}, readers: []string{"alice", "bob", "carol"}}
	if d.c = t.Cluster(); faults != "" {
		d.c = t.ClusterWith(Faults(faults))
	}
	t.NoError("the module launches", d.c.Launch(t.Context(), Library, Launch{Tasks: libraryTasks, Threads: 4}))
	return d
}

func (d *desk) takes(command any) Acks {
	acks, err := d.t.Deliver(d.c.Depot("Library", "*desk"), command)
	if d.faults == "" {
		d.t.NoError("commands can be appended", err)
	}
	return acks
}

func (d *desk) holder(book string) (who any) {
	d.t.NoError("$$books can be read", d.t.Ask(func() (err error) {
		who, err = d.c.PState("Library", "$$books").SelectOne(d.t.Context(), Key(book))
		return err
	}))
	return who
}

func (d *desk) booksOf(reader string) (books []any) {
	d.t.NoError("$$readers can be read", d.t.Ask(func() (err error) {
		books, err = d.c.PState("Library", "$$readers").Select(d.t.Context(), Key(reader), All)
		return err
	}))
	return books
}

// The visits method tests one library command. It appends v.command to the depot, and reports whether the response and
// both PStates are correct.
func (d *desk) visits(v visit) bool {
	book, reader := fmt.Sprint(grade.Field(v.command, "book")), fmt.Sprint(grade.Field(v.command, "reader"))
	had := d.lentTo[book]
	_, borrows := v.command.(Borrow)
	d.apply(book, reader, borrows)
	var acks Acks
	var holder any
	d.visit = d.t.Span(func() {
		acks = d.takes(v.command)
		d.t.Pass(quiet)
		holder = d.holder(book)
	})
	what := fmt.Sprintf("%v was appended while the book was available", Value(v.command))
	if had != "" {
		what = fmt.Sprintf("%v was appended while %s had the book", Value(v.command), had)
	}
	return d.rightBook(what, book, reader, had, holder, borrows) &&
		d.rightAnswer(what, v, acks, had == reader) && d.rightReaders(what)
}

func (d *desk) rightBook(what, book, reader, had string, got any, borrows bool) (ok bool) {
	want := d.lentTo[book]
	ok = Equal(got, want) || got == nil && want == ""
	d.t.Check("each book has one reader", func(k *grade.C) {
		if ok {
			return
		}
		if borrows { // a Return is traced without a span, which would hide its deciding statement
			k.During(d.visit)
		}
		at, event, task := d.strayed("$$books", book)
		switch {
		case event != 0:
			k.FailAt(at, event, "book-elsewhere", "%s. The book's entry was written on task %d, but clients read the entry "+
				"from the task that the book's title hashes to.", what, task)
		case got == nil && borrows && had == "":
			k.Fail("not-lent", "%s. $$books has no reader for %q.", what, book)
		case borrows && had != "":
			k.Fail("lent-to-two", "%s. $$books now has %v as the reader, although %s never returned the book.", what,
				Value(got), had)
		case borrows && got == "":
			k.Fail("empty-reader", `%s. The book was not lent, and its entry in $$books is still "". An empty string is not `+
				"nil.", what)
		case !borrows && had != reader:
			k.Fail("returned-by-another", "%s. The entry in $$books changed to %v. Only the reader who has a book can return it.",
				what, Value(got))
		case !borrows:
			k.Fail("not-returned", "%s. $$books has %v as the reader, but the book must be available.", what, Value(got))
		default:
			k.Equal(got, want, "%s. $$books has the wrong value for %q.", what, book)
		}
	})
	return ok
}

func (d *desk) rightAnswer(what string, v visit, acks Acks, hadIt bool) (ok bool) {
	var told any
	// Acks are keyed by topology name. The learner may name the topology anything, so ignore the key.
	for _, a := range acks {
		told = a
	}
	d.t.Check("the response says whether a book is already lent", func(k *grade.C) {
		switch {
		// Check only whether the response is "lent" or not. The exercise leaves all other responses to the learner.
		case saysLent(acks) == (v.answer == "lent"):
			ok = true
			return
		case told == nil:
			k.Fail("not-told", "%s. The append returned nothing.", what)
		case hadIt:
			k.Fail("reader-refused", `%s. The response was "lent", although no one else had the book.`, what)
		}
		k.Equal(told, v.answer, "%s. The append returned the wrong value.", what)
	})
	return ok
}

func (d *desk) rightReaders(what string) (ok bool) {
	ok = true
	d.t.Check("$$readers lists each reader's books", func(k *grade.C) {
		for _, reader := range d.readers {
			want := L{}
			for _, book := range slices.Sorted(maps.Keys(d.lentTo)) {
				if d.lentTo[book] == reader {
					want = append(want, book)
				}
			}
			got := d.booksOf(reader)
			if Equal(Set(got), Set(want)) && len(got) == len(want) {
				continue
			}
			ok = false
			k.During(d.visit)
			k.About("Library", "$$readers", grade.TaskOf(reader, libraryTasks), reader)
			at, event, task := d.strayed("$$readers", reader)
			switch {
			case event != 0:
				k.FailAt(at, event, "reader-elsewhere", "%s. The set of books for %s was written on task %d, but clients read "+
					"the set from the task that the reader's name hashes to.", what, reader, task)
			case len(got) > len(want):
				k.Fail("book-stays", "%s. In $$readers, %s has too many books.", what, reader)
			default:
				k.Fail("book-missing", "%s. In $$readers, %s is missing a book.", what, reader)
			}
			k.Equal(L(got), want, "")
			return
		}
	})
	return ok
}

// interrupted() sends a Borrow or Return command while T.Explore injects a fault, and checks the result. A Return needs
// a borrowed book, so the book is first borrowed without faults.
func (d *desk) interrupted(command any) {
	_, borrows := command.(Borrow)
	if !borrows {
		d.t.WithoutFaults(func() {
			d.takes(Borrow{"Emma", "carol"})
			d.t.Pass(time.Second)
		})
	}
	acks := d.takes(command)
	d.t.Settle()
	who, books := d.holder("Emma"), d.booksOf("carol")
	state := fmt.Sprintf("After %v, %s.", Value(command), describeLoan("Emma", who, "carol", books))
	d.t.Check("books and readers are consistent after a crash", func(k *grade.C) {
		switch {
		case borrows && who == "carol" && len(books) == 1 || !borrows && who == nil && len(books) == 0:
			k.True(!saysLent(acks), `The response to %v was "lent", although no one else had the book.`, Value(command))
		case !d.t.Retried():
			k.Fail("not-retried", "%s The command was not retried.", state)
		case borrows && who == "carol" && len(books) == 0:
			k.Fail("borrow-half-done", "%s The command was retried after a fault.", state)
		case !borrows && who == nil:
			k.Fail("return-half-done", "%s The command was retried after a fault.", state)
		default:
			k.Fail("half-done", "%s The command was retried after a fault.", state)
		}
	})
}

// neverLent checks that a book's only borrower never gets the response "lent" (on loan to someone else), even when the
// Borrow and Return commands run concurrently.
func (d *desk) neverLent() (ok bool) {
	d.t.Slow(time.Second)
	var futures []*Future
	for i := range 6 {
		book := fmt.Sprint("Volume ", i)
		for _, command := range []any{Borrow{book, "alice"}, Return{book, "alice"}} {
			futures = append(futures, d.c.Depot("Library", "*desk").AppendAsync(d.t.Context(), command))
		}
	}
	ok = true
	for _, f := range futures {
		acks, err := f.Wait(d.t.Context())
		d.t.NoError("commands can be appended", err)
		ok = ok && !saysLent(acks)
	}
	d.t.Check("the response says whether a book is already lent", func(k *grade.C) {
		if !ok {
			k.Fail("lent-to-nobody", `alice borrowed and returned a book concurrently. The response was "lent", although no `+
				"one else ever had the book. Other events can run at every partitioner, even one that leads to the same task.")
		}
	})
	return ok
}

// saysLent reports whether any topology responded with "lent".
func saysLent(acks Acks) (lent bool) {
	for _, ack := range acks {
		lent = lent || ack == "lent"
	}
	return lent
}

// hurried borrows books and returns each one at once, without waiting for the Borrow to be processed. It then checks
// that $$books and $$readers agree.
func (d *desk) hurried() (ok bool) {
	type both struct{ book, reader string }
	var all []both
	for i := range 12 {
		v := both{fmt.Sprint("Volume ", i), d.readers[i%3]}
		for _, command := range []any{Borrow{v.book, v.reader}, Return{v.book, v.reader}} {
			_, err := d.c.Depot("Library", "*desk").Append(d.t.Context(), command, AppendAck)
			d.t.NoError("commands can be appended", err)
		}
		all = append(all, v)
	}
	d.t.Pass(quiet)
	d.t.Check("books and readers are consistent when commands overlap", func(k *grade.C) {
		ok = true
		for _, v := range all {
			who, has := d.holder(v.book), false
			for _, b := range d.booksOf(v.reader) {
				has = has || b == v.book
			}
			if ok = has == (who == v.reader); !ok {
				aboutLoan(k, v.reader, v.book)
				k.Fail("overtaken", "%s borrowed a book and returned it immediately, without faults. Afterwards, %s.",
					v.reader, describeLoan(v.book, who, v.reader, d.booksOf(v.reader)))
				return
			}
		}
	})
	return ok
}

// inStep checks that $$books and $$readers stay consistent with each other. It appends many commands while faults are
// injected. The commands may take effect in any order.
func (d *desk) inStep() (ok bool) {
	books := []string{"Dune", "Emma", "Ulysses"}
	for i := range 24 {
		book, reader := books[i%3], d.readers[i/2%3]
		if i%4 == 3 {
			d.takes(Return{book, reader})
		} else {
			d.takes(Borrow{book, reader})
		}
	}
	return d.consistent(books...)
}

// consistent waits for all retries, and checks that $$books and $$readers agree about the given books.
func (d *desk) consistent(books ...string) (ok bool) {
	var wrong *conflict
	for tries := 0; tries < 20 && (tries == 0 || wrong != nil); tries++ {
		// Wait repeatedly, because a lost message times out only after a minute, and its retry may also be lost.
		d.t.Pass(quiet)
		wrong = d.disagreement(books...)
	}
	return d.agree("books and readers are consistent under faults", wrong, "out-of-step",
		fmt.Sprintf("Several commands were appended with Faults(%q).", d.faults))
}

// conflict is a book and a reader about which $$books and $$readers disagree.
type conflict struct{ book, reader, text string }

// agree is a check that a scenario has left no conflict.
func (d *desk) agree(name string, c *conflict, code, scenario string) bool {
	d.t.Check(name, func(k *grade.C) {
		if c != nil {
			if race, ok := d.races[c.book]; ok {
				k.During(race)
			}
			aboutLoan(k, c.reader, c.book)
			k.Fail(code, "%s Afterwards, %s.", scenario, c.text)
		}
	})
	return c == nil
}

func aboutLoan(k *grade.C, reader, book string) {
	k.About("Library", "$$readers", grade.TaskOf(reader, libraryTasks), reader, book)
}

func describeLoan(book string, holder any, reader string, books L) string {
	if holder == nil {
		holder = "no one"
	}
	return fmt.Sprintf("$$books has %v as the reader of %q, and in $$readers %s has %v",
		Value(holder), book, reader, Value(books))
}

// disagreement returns a conflict about one of the books, or nil.
func (d *desk) disagreement(books ...string) (wrong *conflict) {
	for _, book := range books {
		for _, reader := range d.readers {
			has := false
			for _, b := range d.booksOf(reader) {
				has = has || b == book
			}
			if who := d.holder(book); has != (who == reader) {
				wrong = &conflict{book, reader, describeLoan(book, who, reader, d.booksOf(reader))}
			}
		}
	}
	return wrong
}

// The strayed method searches the journal for a write of key on another task than that of the last read. It returns
// the write's source position, event and task, or zero values if there is no such write.
func (d *desk) strayed(pstate, key string) (at string, event int64, task int) {
	reads := d.t.Reads(pstate)
	if len(reads) == 0 { // the journal is full
		return "", 0, 0
	}
	for _, w := range d.t.Writes(pstate) {
		if len(w.Path) > 0 && Equal(w.Path[0], key) && w.Task != reads[len(reads)-1].Task {
			return w.At, w.Event, w.Task
		}
	}
	return "", 0, 0
}

var libraryRemedies = []grade.Advice{
	{Code: "lent-to-two", Text: "Write only if no one has the book."},
	{Code: "empty-reader", Text: "When a book is returned, remove its entry with None."},
	{Code: "borrow-half-done", Text: "A retry must still update the reader's set."},
	{Code: "return-half-done", Text: "A retry must still update the reader's set."},
	{Code: "lent-to-nobody", Text: "Lend the book and decide on the response in the same event."},
}
