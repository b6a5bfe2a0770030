package plain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/inspector"
)

const (
	browseUsage = `Type "browse $$PSTATE KEY, KEY" or "browse *DEPOT TASK, OFFSET". The keys and the offset are optional.`
	// A page has browseElements elements of at most browseWidth characters.
	browseElements, browseWidth = 10, 400
)

var errNoPage = errors.New("nothing further in that direction")

// browsed is the page that the word browse has printed last. next follows its last element.
type browsed struct {
	place       browse.Place
	first, next browse.Position
	// at is the position of the page's first element, and missing has the tasks that the page lacks.
	at      browse.Position
	missing browse.Missing
}

func (p *plain) isConnected() bool {
	return p.live != nil && p.live.commands != nil && p.live.commands.Selection().Connected
}

// inspect runs a word that reads depots or PStates: of the prompt's cluster if it has one, or else of the current run.
func (p *plain) inspect(word func(context.Context, *browse.Reader, inspector.Setting, string) error, args string) {
	ctx, cancel := context.WithTimeout(p.ctx, plainInputLimit)
	defer cancel()
	var err error
	m := p.run.Travel.Module("")
	switch {
	case p.isConnected():
		target := p.live.commands.Selection()
		err = clusterview.Real{Target: target.Target}.Read(ctx, target.Module, func(s clusterview.Sample) error {
			setting := s.Setting()
			setting.Notation = brief.Words
			return word(ctx, s.Reader, setting, args)
		})
	case m == nil:
		p.say("No module is running yet.")
	default:
		err = word(ctx, browse.OfJournal(m), inspector.Setting{}, args)
	}
	if err != nil {
		p.say("%s.", draw.Capitalize(value.Escape(err.Error())))
	}
}

// locate returns the collection that some keys lead to. If they lead to another value, or end with a prefix or an
// offset, it returns that element's position in its collection.
func (p *plain) locate(ctx context.Context, r *browse.Reader, address string) (browsed, error) {
	a, err := inspector.ParseAddress(ctx, r, address, p.run.Travel.Keys.Names())
	if err != nil {
		return browsed{}, err
	}
	to := browsed{place: browse.Place{Object: a.Name, Task: a.Task}}
	if a.IsDepot {
		to.first.Edge = browse.End
	}
	for i, key := range a.Keys {
		m, err := r.Find(ctx, to.place, key)
		if err != nil && m.Edge == browse.AtKey && i == len(a.Keys)-1 {
			p.say("%s. These are the nearest keys.", draw.Capitalize(value.Escape(err.Error())))
			return browsed{place: to.place, first: m.Position}, nil
		} else if err != nil {
			return to, err
		}
		page, err := r.Page(ctx, to.place, m.Position, 0, 1)
		opens := len(page.Elements) == 1 && page.Elements[0].CanOpen() && !m.IsPrefix && (i > 0 || !a.IsDepot)
		if i == len(a.Keys)-1 && !opens {
			return browsed{place: to.place, first: m.Position}, err
		}
		to = browsed{place: to.place.Of(browse.Element{Key: m.Key, Task: m.Task})}
	}
	return to, nil
}

func (p *plain) sayPage(ctx context.Context, r *browse.Reader, s inspector.Setting, args string) error {
	name, _, _ := strings.Cut(strings.TrimSpace(args), " ")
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
		if len(to.missing) == 0 {
			return errNoPage
		}
		to.first = to.at // the tasks that were missing may have more
	case name == "next":
		to.first = to.next
	case !turns:
		var err error
		if to, err = p.locate(ctx, r, args); err != nil {
			return err
		}
	}
	before, after := 0, browseElements+1
	if name == "previous" || to.first.Edge == browse.End {
		before, after = browseElements, 0
	}
	page, err := r.Page(ctx, to.place, to.first, before, after)
	isPastEnd := len(page.Elements) == 0 && page.MoreBefore && !page.MoreAfter
	if isPastEnd && !turns {
		before, after = browseElements, 0
		page, err = r.Page(ctx, to.place, to.first, before, after)
	}
	if err != nil {
		return err
	}
	if len(page.Elements) == 0 && len(page.Missing) > 0 { // the position stays, so that the word can be repeated
		return fmt.Errorf("cannot read this page of %s (%s); try again", to.place.Object, page.Missing)
	}
	continues := page.MoreAfter
	if after == 0 {
		continues = page.MoreBefore
	}
	if len(page.Elements) == 0 && continues {
		return fmt.Errorf("the keys on this page of %s were deleted while it was being read; try again", to.place.Object)
	}
	if len(page.Elements) == 0 && turns {
		return errNoPage
	}
	p.browsed = browsed{place: to.place, missing: page.Missing, next: browse.Position{Edge: browse.End}}
	if len(page.Elements) > browseElements {
		p.browsed.next, page.Elements = page.Elements[browseElements].Position(), page.Elements[:browseElements]
	} else if page.MoreAfter && after > 0 {
		// Keys were deleted during the read. Positions are ordered by key and then by task, so this one follows the page.
		p.browsed.next = page.Elements[len(page.Elements)-1].Position()
		p.browsed.next.Task++
	} else if page.MoreAfter {
		p.browsed.next = to.first
	}
	p.sayElements(s, to.place, page)
	if len(page.Elements) > 0 {
		p.browsed.at = page.Elements[0].Position()
	}
	if why := s.Holdups[to.place.Object].Why; why != "" {
		p.say("%s", inspector.Sentence(why))
	}
	if page.MoreBefore && len(page.Elements) > 0 {
		p.browsed.first = p.browsed.at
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
