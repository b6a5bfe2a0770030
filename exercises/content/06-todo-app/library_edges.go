//go:build exercise

package main

import (
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// checkLibraryEdges tests the Library module with races, late retries and unusual data.
func checkLibraryEdges(t *grade.T) {
	if openLibrary(t, "").contested() && openLibrary(t, "").lateRetries() {
		openLibrary(t, "").sequence()
		openLibrary(t, "").exchanges()
	}
}

// The contested method tests two races for a book: several Borrow commands at once, and a Borrow during a Return. Each
// Return is sent twice, to imitate a client's retry.
func (d *desk) contested() (ok bool) {
	const name = "books and readers are consistent when commands overlap"
	var books []string
	d.races = map[string]grade.Span{}
	waiting := []string{"dave", "erin", "frank", "grace"}
	d.readers = append(d.readers, waiting...)
	for i := range 8 {
		book := fmt.Sprint("Volume ", i)
		books = append(books, book)
		var winners []string
		for j, acks := range d.atOnce(0, Borrow{book, "alice"}, Borrow{book, "bob"}, Borrow{book, "carol"}) {
			if !saysLent(acks) {
				winners = append(winners, d.readers[j])
			}
		}
		who := d.holder(book)
		if len(winners) != 1 || who != winners[0] {
			d.t.Check(name, func(k *grade.C) {
				k.Fail("borrowed-at-once", "alice, bob and carol borrowed %q concurrently. Exactly one of them must get the "+
					`book, and the others must get the response "lent". The readers who did not get "lent" are %v, and $$books `+
					"has %v as the reader.", book, winners, Value(who))
			})
			return false
		}
		commands := []any{Return{book, winners[0]}, Return{book, winners[0]}}
		for _, reader := range waiting {
			commands = append(commands, Borrow{book, reader})
		}
		d.races[book] = d.t.Span(func() { d.atOnce(200*time.Millisecond, commands...) })
	}
	return d.agree(name, d.disagreement(books...), "inconsistent-overlap",
		"Several readers borrowed and returned the same books concurrently, without faults.")
}

// atOnce appends commands concurrently over a slow network, and returns their responses. gap is the delay between two
// appends.
func (d *desk) atOnce(gap time.Duration, commands ...any) (responses []Acks) {
	d.t.Slow(time.Second)
	var futures []*Future
	for _, command := range commands {
		futures = append(futures, d.c.Depot("Library", "*desk").AppendAsync(d.t.Context(), command))
		if gap > 0 {
			d.t.Pass(gap)
		}
	}
	for _, f := range futures {
		acks, err := f.Wait(d.t.Context())
		d.t.NoError("commands can be appended", err)
		responses = append(responses, acks)
	}
	d.t.Slow(0)
	d.t.Settle()
	return responses
}

// lateRetries reports whether $$books and $$readers still agree after a late retry. A retry is late if newer commands
// for the same book have arrived since the crash.
func (d *desk) lateRetries() (ok bool) {
	for i := range 6 {
		book := fmt.Sprint("Volume ", i)
		commands := []any{Borrow{book, "carol"}, Return{book, "carol"}, Borrow{book, "bob"}}
		for j, command := range commands {
			// Ignore the error. The append is expected to fail if the grader interrupts the record's processing, or if
			// the record has to wait for a retry.
			deliver := func() { d.c.Depot("Library", "*desk").Append(d.t.Context(), command) }
			if j == i%2 {
				d.t.Interrupted(2+i/2, deliver)
			} else {
				deliver()
			}
		}
		d.t.Settle()
		scenario := fmt.Sprintf("carol borrowed and returned a book, and then bob borrowed it. A crash interrupted "+
			"the %s, and the later commands did not wait for its retry.", []string{"first Borrow", "Return"}[i%2])
		if !d.agree("books and readers are consistent after a crash", d.disagreement(book), "late-retry", scenario) {
			return false
		}
	}
	return true
}

// The sequence method tests a long series of commands. The series includes a reader who borrows many books, and names
// that differ only in case.
func (d *desk) sequence() {
	books := []string{"Emma", "emma", "alice", ""}
	d.readers = []string{"alice", "Alice", "Emma"}
	var commands []any
	for i := range 12 {
		books = append(books, fmt.Sprint("Volume ", i))
		commands = append(commands, Borrow{books[4+i], "alice"})
	}
	state := uint32(d.t.Seed())
	pick := func(n int) int {
		state = state*1664525 + 1013904223
		return int(state>>16) % n
	}
	commands = append(commands, Borrow{"Emma", "alice"}, Borrow{"emma", "Alice"}, Borrow{"Emma", "Alice"},
		Return{"Emma", "Alice"}, Return{"emma", "Alice"}, Borrow{"emma", "Alice"})
	for range 24 {
		book, reader := books[pick(5)], d.readers[pick(3)]
		commands = append(commands, []any{Borrow{book, reader}, Return{book, reader}}[pick(2)])
	}
	for _, command := range commands {
		book, reader := fmt.Sprint(grade.Field(command, "book")), fmt.Sprint(grade.Field(command, "reader"))
		had := d.lentTo[book]
		_, borrows := command.(Borrow)
		d.apply(book, reader, borrows)
		var got M
		span := d.t.Span(func() {
			acks := d.takes(command)
			d.t.Settle()
			got = M{"lent": saysLent(acks), "reader": d.holder(book), "books of " + reader: Set(d.booksOf(reader))}
		})
		has := Set{}
		for _, b := range books {
			if d.lentTo[b] == reader {
				has = append(has, b)
			}
		}
		want := M{"lent": borrows && had != "" && had != reader, "reader": nil, "books of " + reader: has}
		if who := d.lentTo[book]; who != "" {
			want["reader"] = who
		}
		d.t.Check("a longer sequence of commands has the expected results", func(k *grade.C) {
			if !Equal(got, want) {
				k.During(span)
				k.Fail("unexpected-value", "After %v, the response or the PStates are incorrect.", Value(command))
				k.Equal(got, want, "")
			}
		})
		if !Equal(got, want) {
			return
		}
	}
}

// exchanges tests readers who swap one book for another. Each reader sends the Borrow command while the Return command
// is still being processed.
func (d *desk) exchanges() {
	for i := range 16 {
		reader, old, next := fmt.Sprint("reader ", i), fmt.Sprint("Volume ", i), fmt.Sprint("Sequel ", i)
		d.readers = []string{reader}
		d.takes(Borrow{old, reader})
		d.t.Settle()
		d.atOnce(time.Duration(1+i%8)*250*time.Millisecond, Return{old, reader}, Borrow{next, reader})
		wrong := d.disagreement(old, next)
		const scenario = "A reader returned one book and borrowed another concurrently, without faults."
		if !d.agree("books and readers are consistent when commands overlap", wrong, "inconsistent-exchange", scenario) {
			return
		}
	}
}
