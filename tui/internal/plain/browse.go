package plain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/inspector"
)

const (
	browseUsage = `Type "browse $$PSTATE KEY, KEY" or "browse *DEPOT TASK, OFFSET". The keys and the offset are optional.`
	// A page has browseElements elements of at most browseWidth characters.
	browseElements, browseWidth = 10, 400
)

// browseInput matches the inputs of the prompt that are the word browse, and not Go.
var browseInput = regexp.MustCompile(`^\s*browse(\s+[\pL$*].*)?\s*$`)

// browsed is the page that the word browse has printed last. next follows its last element.
type browsed struct {
	place       browse.Place
	first, next browse.Position
}

// browse prints a page of a depot or PState: from the prompt's cluster if it has one, or else from the current run.
func (p *plain) browse(args string) {
	ctx, cancel := context.WithTimeout(p.ctx, plainInputLimit)
	defer cancel()
	var err error
	m := p.run.Travel.Module("")
	switch {
	case p.live != nil && p.live.commands != nil && p.live.commands.Selection().Connected:
		target := p.live.commands.Selection()
		err = clusterview.Real{Target: target.Target}.Read(ctx, target.Module, func(s clusterview.Sample) error {
			return p.sayPage(ctx, s.Reader, inspector.Setting{Nodes: s.Nodes(), Notation: brief.Words}, args)
		})
	case m == nil:
		p.say("No module is running yet.")
	default:
		err = p.sayPage(ctx, browse.OfJournal(m), inspector.Setting{}, args)
	}
	if err != nil {
		p.say("%s.", draw.Capitalize(value.Escape(err.Error())))
	}
}

// locate returns the collection that some keys lead to. If they lead to another value, or end with a prefix or an
// offset, it returns that element's position in its collection.
func (p *plain) locate(ctx context.Context, r *browse.Reader, o browse.Object, keys []string) (browsed, error) {
	to := browsed{place: browse.Place{Object: o.Name, Task: browse.NoTask}}
	if o.IsDepot || !o.Keyed && len(keys) > 0 {
		task, err := strconv.Atoi(strings.Join(keys[:min(1, len(keys))], ""))
		if err != nil || task < 0 {
			return to, fmt.Errorf("name a task from 0 to %d after %s, and separate keys with commas", o.Partitions-1, o.Name)
		}
		to.place.Task, keys = task, keys[1:]
	}
	if o.IsDepot {
		to.first.Edge = browse.End
	}
	for i, key := range keys {
		m, err := r.Find(ctx, to.place, browse.Query{Text: key, Names: p.run.Travel.Keys.Names()})
		if err != nil && m.Edge == browse.AtKey && i == len(keys)-1 {
			p.say("%s. These are the nearest keys.", draw.Capitalize(value.Escape(err.Error())))
			return browsed{place: to.place, first: m.Position}, nil
		} else if err != nil {
			return to, err
		}
		page, err := r.Page(ctx, to.place, m.Position, 0, 1)
		opens := len(page.Elements) == 1 && page.Elements[0].CanOpen() && !m.IsPrefix && (i > 0 || !o.IsDepot)
		if i == len(keys)-1 && !opens {
			return browsed{place: to.place, first: m.Position}, err
		}
		to = browsed{place: to.place.Of(browse.Element{Key: m.Key, Task: m.Task})}
	}
	return to, nil
}

func (p *plain) sayPage(ctx context.Context, r *browse.Reader, s inspector.Setting, args string) error {
	name, keys, _ := strings.Cut(strings.TrimSpace(args), " ")
	to, turns := p.browsed, name == "next" || name == "previous"
	switch {
	case name == "" || turns && to.place.Object == "":
		var names []string
		for _, o := range r.Objects {
			names = append(names, o.Name)
		}
		p.say("%s The module has: %s.", browseUsage, strings.Join(names, ", "))
		return nil
	case name == "next" && to.next.Edge == browse.End, name == "previous" && to.first.Edge == browse.Start:
		return errors.New("nothing further in that direction")
	case name == "next":
		to.first = to.next
	case !turns:
		o, err := r.Object(name)
		if err == nil {
			to, err = p.locate(ctx, r, o, syntax.SplitValues(keys))
		}
		if err != nil {
			return err
		}
	}
	before, after := 0, browseElements+1
	if name == "previous" || to.first.Edge == browse.End {
		before, after = browseElements, 0
	}
	page, err := r.Page(ctx, to.place, to.first, before, after)
	if len(page.Elements) == 0 && page.MoreBefore { // the position is after the last key
		page, err = r.Page(ctx, to.place, to.first, browseElements, 0)
	}
	if err != nil {
		return err
	}
	p.browsed = browsed{place: to.place, next: browse.Position{Edge: browse.End}}
	if len(page.Elements) > browseElements {
		p.browsed.next, page.Elements = page.Elements[browseElements].Position(), page.Elements[:browseElements]
	} else if page.MoreAfter {
		p.browsed.next = to.first
	}
	p.sayElements(s, to.place, page)
	if page.MoreBefore && len(page.Elements) > 0 {
		p.browsed.first = page.Elements[0].Position()
		p.say(`Type "browse previous" for earlier elements.`)
	}
	if p.browsed.next.Edge != browse.End {
		p.say(`Type "browse next" for more.`)
	}
	return nil
}

func (p *plain) sayElements(s inspector.Setting, place browse.Place, page browse.Page) {
	where := func(task, home int) string {
		if home != task {
			return fmt.Sprintf(" on %s, but clients ask task %d", s.Task(task), home)
		}
		return " on " + s.Task(task)
	}
	head := s.Place(place, browseWidth)
	if place.Task != browse.NoTask && len(page.Elements) > 0 {
		head += where(place.Task, page.Elements[0].Home)
	}
	p.say("%s:", head)
	for _, e := range page.Elements {
		text := cmp.Or(value.Escape(e.Problem), s.Printer.Value(e.Value, browseWidth))
		if page.Kind != value.KindSet && !e.IsPartition {
			text = s.Printer.Value(e.Key, browseWidth) + ": " + text
		}
		if place.Task == browse.NoTask {
			text += where(e.Task, e.Home)
		}
		p.say("  %s", text)
	}
	switch {
	case len(page.Missing) > 0:
		p.say("Missing data from %s.", value.Escape(page.Missing.String()))
	case len(page.Elements) > 0:
	case page.Value != nil:
		p.say("  %s", s.Printer.Value(page.Value, browseWidth))
	default:
		p.say("  No elements.")
	}
}
