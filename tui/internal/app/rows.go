package app

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
)

// row is a line of one user's side.
type row struct {
	// id lets the selection follow the row when the data changes.
	id      string
	list    *read // of the list that starts with this row, or nil
	depth   int
	text    string
	remark  string // follows the text in plain mode, where the user types the IDs
	actions []action
	enter   func() *prompt.Request // replaces the actions
	suffix  string                 // follows the text, which is shortened first
	wraps   bool                   // the row is whole even if it is not selected
	hasBox  bool                   // the text starts with a checkbox, which the first action toggles
}

// maxText is the number of cells above which a stored value is shortened.
const maxText = 400

// show makes a stored value safe to print.
func show(v any) string { return brief.Unquoted(v, maxText) }

// edit asks for text, starting with the old value if that is a string.
func edit(label string, old any) typed {
	text, _ := old.(string)
	return typed{label: label, initial: text, isStored: true}
}

func problem(depth int, text string, actions ...action) row {
	return row{id: text, depth: depth, text: draw.Warning.Render("! " + value.Escape(text)), actions: actions, wraps: true}
}

func button(id string, depth int, a action) row {
	return row{id: id + a.label, depth: depth, text: draw.Muted.Render("+ " + a.label), actions: []action{a}}
}

// omitted returns a row that counts what is not shown of an entry, and turns to a page of it.
func (s *Snapshot) omitted(e entry, page any, depth, n int, noun string) []row {
	if n <= 0 {
		return nil
	}
	return []row{{
		id: fmt.Sprint(e, noun), depth: depth, text: draw.Muted.Render("… " + plural.Count(n, noun) + " not shown"),
		enter: func() *prompt.Request { s.pages.Store(e, page); return nil },
	}}
}

// failure returns a row for the error of a read, if it has one.
func (r *read) failure(depth int, names *idnames.Table) []row {
	if r.err == nil {
		return nil
	}
	text := names.Apply(fmt.Sprintf("%s[%s]: %v.", r.pstate, value.String(r.key), r.err))
	if len(r.values) > 0 {
		text = "no answer; may be outdated"
	}
	return []row{problem(depth, text)}
}

// rows returns the side of users[side].
func (s *Snapshot) rows(side int, names *idnames.Table) []row {
	user := users[side]
	r := s.reads[entry{profiles, user}]
	if r == nil {
		return nil
	}
	if errors.Is(r.err, errNoAnswer) && len(r.values) == 0 { // the user may well have signed up
		return r.failure(0, names)
	}
	name, location := r.field(nameField), r.field(locationField)
	signUp := createUser.action("sign up", freshID{}, user, typed{label: "name", initial: draw.Capitalize(user)})
	profile := button("", 0, signUp)
	editName := editProfile.action("edit name", user, "name", edit("name", name))
	if name != nil {
		signUp.label = "sign up again"
		profile.text, profile.actions = show(name), []action{
			editProfile.action("edit location", user, "location", edit("location", location)), editName, signUp,
		}
	} else if len(r.values) > 0 { // CreateUser may refuse a profile that exists without a name
		profile.actions = append(profile.actions, editName)
	}
	if location != nil {
		profile.text += draw.Muted.Render(" · ") + show(location)
	}
	ids := elements(r.field(listsField))
	rows := append([]row{profile}, r.failure(0, names)...)
	if len(ids) > 0 {
		rows = append(rows, s.omitted(r.entry, ids[0], 0, r.count(listCountField)-len(ids), "list")...)
	}
	for _, v := range ids {
		if id, ok := v.(uuid.UUID); ok {
			rows = append(rows, s.listRows(side, id, names)...)
		} else {
			rows = append(rows, problem(0, "The list ID "+brief.Value(v, maxText)+" is not a UUID."))
		}
	}
	create := createList.action("list", freshID{}, user, typed{label: "new list"})
	create.newOwner = user
	rows = append(rows, button("", 0, create))
	hasData := func(user string) bool { return len(s.reads[entry{profiles, user}].values) > 0 }
	if s.simulated() && !slices.ContainsFunc(users[:], hasData) && createUser.emptyNote(s.program, "") == "" {
		text := draw.Muted.Render("+ load the example data of Main")
		load := func() *prompt.Request { return &prompt.Request{Text: "load"} }
		rows = append(rows, row{id: text, text: text, enter: load})
	}
	return rows
}

func (s *Snapshot) listRows(side int, id uuid.UUID, names *idnames.Table) []row {
	r, user, other, key := s.reads[entry{lists, id}], users[side], users[1-side], id.String()
	share := shareList.action("share with "+other, user, id, other)
	share.newOwner = other
	actions := []action{share, removeList.action("remove", id, user)}
	switch {
	case len(r.values) > 0:
	case r.err != nil:
		return r.failure(0, names)
	default:
		return []row{problem(0, names.Apply(key)+" is in the profile, but a client does not find it in $$lists.", actions...)}
	}
	var owners []string
	for _, owner := range elements(r.field(ownersField)) {
		owners = append(owners, show(owner))
	}
	if more := r.count(ownerCountField) - len(owners); more > 0 {
		owners = append(owners, fmt.Sprint(more, " more"))
	}
	title, suffix := draw.Title.Render(show(r.field(nameField))), "  "+draw.Muted.Render(strings.Join(owners, ", "))
	rows := []row{{id: key, list: r, text: title, suffix: suffix, remark: " (" + names.Apply(key) + ")", actions: actions}}
	rows = append(rows, r.failure(1, names)...)
	items, total := elements(r.field(itemsField)), r.count(itemCountField)
	rows = append(rows, s.omitted(r.entry, r.from-maxItems, 1, r.from, "earlier item")...)
	for i, item := range items {
		rows = append(rows, itemRow(id, item, r.from+i, total, names))
	}
	rows = append(rows, s.omitted(r.entry, r.from+maxItems, 1, total-r.from-len(items), "item")...)
	return append(rows, button(key, 1, addTodo.action("item", id, freshID{}, typed{label: "new item"})))
}

func itemRow(list uuid.UUID, item any, index, total int, names *idnames.Table) row {
	todoID, _ := brief.At(item, "todoID")
	completed, _ := brief.At(item, "completed")
	content, hasContent := brief.At(item, "content")
	id, hasID := todoID.(uuid.UUID)
	done, hasState := completed.(bool)
	if !hasID || !hasContent || !hasState {
		return problem(1, brief.Value(item, maxText)+" is not an item with todoID, content and completed.")
	}
	box, toggle := "[ ] ", "complete"
	if done {
		box, toggle = draw.Success.Render("[x] "), "reopen"
	}
	actions := []action{
		editTodo.action(toggle, list, id, "completed", !done),
		editTodo.action("edit", list, id, "content", edit("item", content)),
	}
	if index > 0 {
		actions = append(actions, moveTodo.action("move up", list, id, index-1))
	}
	if index < total-1 {
		actions = append(actions, moveTodo.action("move down", list, id, index+1))
	}
	actions = append(actions, deleteTodo.action("delete", list, id))
	extra := extraFields(item)
	return row{
		id: list.String() + id.String(), depth: 1, text: box + show(content), actions: actions,
		remark: " (" + names.Apply(id.String()) + ")", suffix: extra, wraps: extra != "", hasBox: true,
	}
}

// extraFields describes the fields that the learner has added to an item, unless they are empty.
func extraFields(item any) (text string) {
	for field := range brief.Elements(item) {
		isShown := field.Key == "todoID" || field.Key == "content" || field.Key == "completed"
		isEmpty := field.Value == nil || field.Value == "" || brief.IsEmpty(field.Value)
		if !isShown && !isEmpty {
			text += "  " + draw.Muted.Render(show(field.Key)+": "+show(field.Value))
		}
	}
	return text
}

// activity describes the recent counts of the analytics topology. It returns "" if the module has none.
func (s *Snapshot) activity() string {
	if s.minutes == nil {
		return ""
	}
	totals := map[string]int64{}
	for _, r := range s.minutes {
		if r.err != nil {
			return problem(0, fmt.Sprintf("%s: %v.", telemetry, r.err)).text
		}
		for _, v := range r.values {
			if pair := elements(v); len(pair) == 2 {
				n, _ := pair[1].(int64)
				totals[show(pair[0])] += n
			}
		}
	}
	var counts []string
	for _, name := range slices.Sorted(maps.Keys(totals)) {
		if totals[name] > 0 {
			counts = append(counts, fmt.Sprint(name, " ", totals[name]))
		}
	}
	if counts == nil {
		counts = []string{"nothing counted"}
	}
	return draw.Muted.Render(fmt.Sprintf("Activity, last %d minutes: ", activityMinutes)) + strings.Join(counts, ", ")
}
