package app

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file has what the ending of a route needs to know about the app's data during a failover.

// maxName is the number of cells above which the name of a list is shortened within a sentence.
const maxName = 24

// List locates a list. The zero value stands for none.
type List struct {
	Name string // quoted, and safe to print
	Task int
	id   any
}

// Selected returns the list at or above the selected row, or else the first one that either user sees.
func (v *View) Selected() List {
	s := v.sides[v.side]
	above := slices.Clone(s.rows[:min(s.cursor+1, len(s.rows))])
	slices.Reverse(above)
	rows := slices.Concat(above, s.rows, v.sides[1-v.side].rows)
	i := slices.IndexFunc(rows, func(r row) bool { return r.list != nil })
	if i < 0 {
		return List{}
	}
	p, r := v.snapshot.program, rows[i].list
	if slices.ContainsFunc(p.PStates, func(s task.PState) bool { return s.Name == lists && s.Routed }) {
		return List{Name: "task 0", id: r.key} // only the module's key partitioner knows the task of a list
	}
	return List{Name: r.name(), Task: value.TaskOf(r.key, p.Tasks), id: r.key}
}

// Has reports whether the snapshot has read a list.
func (s *Snapshot) Has(list List) bool { return s.reads[entry{lists, list.id}] != nil }

// An Item is an item that can be added to a list.
type Item struct {
	List List
	Name string // names the item in a sentence
	// Input is the input of the prompt that appends the item, and Echo is its short form.
	Input, Echo string

	id uuid.UUID
}

// NewItem returns an item with a new ID, for a list that the snapshot has.
func (s *Snapshot) NewItem(list List, content string) Item {
	id := s.newID()
	r := addTodo.action("", list.id, id, content).request(form{}, s, nil)
	record := strings.TrimPrefix(r.Text, "append "+addTodo.depot+" ")
	return Item{
		List: list, Name: strconv.Quote(content), Echo: r.Echo, id: id,
		Input: fmt.Sprintf("ramaworkshop append %s '%s' %s", Module, addTodo.depot, cliargs.Quote(record)),
	}
}

// Reveal makes later snapshots read the last page of an item's list.
func (s *Snapshot) Reveal(item Item) { s.pages.Store(entry{lists, item.List.id}, math.MaxInt) }

// Shows reports whether an item is on the page of its list that the snapshot has read.
func (s *Snapshot) Shows(item Item) bool {
	return s.Has(item.List) && slices.ContainsFunc(elements(s.reads[entry{lists, item.List.id}].field(itemsField)),
		func(stored any) bool {
			id, _ := brief.At(stored, "todoID")
			return id == item.id
		})
}

func (r *read) name() string { return brief.Value(r.field(nameField), maxName) }

// entries returns the reads of each profile and its lists. A shared list appears once.
func (s *Snapshot) entries() (reads []*read) {
	for _, user := range users {
		profile := s.reads[entry{profiles, user}]
		reads = append(reads, profile)
		for _, id := range elements(profile.field(listsField)) {
			if _, isID := id.(uuid.UUID); isID && !slices.Contains(reads, s.reads[entry{lists, id}]) {
				reads = append(reads, s.reads[entry{lists, id}])
			}
		}
	}
	return reads
}

// Err returns the reason why a profile or a list could not be read, or nil.
func (s *Snapshot) Err() error {
	if s.err != nil {
		return s.err
	}
	for _, r := range s.entries() {
		if r.err != nil {
			return r.err
		}
	}
	return nil
}

// CompareAfterKill says whether a later snapshot has the same data. Neither may have an Err.
func (s *Snapshot) CompareAfterKill(later *Snapshot) string {
	var equalLists, equalItems int
	rest := ""
	for _, old := range s.entries() {
		name, noun, count, page := fmt.Sprint("The profile of ", old.key), "list", listCountField, listsField
		if old.pstate == lists {
			name, noun, count, page = old.name(), "item", itemCountField, itemsField
		}
		now, shown := later.reads[old.entry], len(elements(old.field(page)))
		sameSize := now != nil && now.count(count) == old.count(count) // the last page also moves if the list shrinks
		turned := sameSize && (now.from != old.from || now.before != old.before)
		if now == nil || turned {
			return "The data was not compared, because the app has turned to another page of it."
		}
		if !slices.EqualFunc(old.values, now.values, value.Equal) {
			return fmt.Sprintf("%s differs from the last read before the kill (%s then, %d now). "+
				"Any write in between counts as a difference.", name, plural.Count(old.count(count), noun), now.count(count))
		}
		if shown < old.count(count) {
			rest = " The other pages were not compared."
		}
		if old.pstate == lists {
			equalLists, equalItems = equalLists+1, equalItems+shown
		}
	}
	return fmt.Sprintf("The app read the same data before and after the kill: %s and %s.%s",
		plural.Count(equalLists, "list"), plural.Count(equalItems, "item"), rest)
}
