package inspector

import (
	"context"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
)

// An Address is a typed place: "$$PSTATE KEY, KEY" or "*DEPOT TASK, OFFSET".
type Address struct {
	browse.Object
	Task int
	Keys []browse.Query
}

// cutObject returns the depot or PState whose name starts a text, and the rest of the text.
func cutObject(r *browse.Reader, text string) (o browse.Object, rest string, err error) {
	var names []string
	for _, named := range r.Objects {
		after, found := strings.CutPrefix(strings.TrimSpace(text)+" ", named.Name)
		if found && strings.TrimLeft(after, " \t") != after && len(named.Name) > len(o.Name) {
			o, rest = named, strings.TrimSpace(after)
		}
		names = append(names, named.Name)
	}
	if o.Name == "" {
		name, _, _ := strings.Cut(strings.TrimSpace(text), " ")
		const format = "the module has no depot or PState %s; it has %s"
		err = fmt.Errorf(format, browse.Query{Text: name}, strings.Join(names, ", "))
	}
	return o, rest, err
}

// ParseAddress parses an address. See browse.Reader.SplitKeys for the forms of its keys.
func ParseAddress(ctx context.Context, r *browse.Reader, text string, names *idnames.Table) (Address, error) {
	o, rest, err := cutObject(r, text)
	if err != nil {
		return Address{}, err
	}
	a := Address{Object: o, Task: browse.NoTask}
	if o.IsDepot || !o.Keyed && rest != "" {
		var ok bool
		if a.Task, rest, ok = o.CutTask(rest); !ok {
			return a, fmt.Errorf("name a task from 0 to %d after %s, and separate keys with commas", o.Partitions-1, o.Name)
		}
	}
	a.Keys = r.SplitKeys(ctx, browse.Place{Object: o.Name, Task: a.Task}, browse.Query{Text: rest, Names: names})
	return a, nil
}

// ScanAt prepares the search for the keys of a typed address, which need not be stored.
func ScanAt(ctx context.Context, r *browse.Reader, text string, names *idnames.Table) (browse.Scan, error) {
	o, keys, err := cutObject(r, text)
	if err != nil {
		return browse.Scan{}, err
	}
	place, err := r.ParsePlace(ctx, o, browse.Query{Text: keys, Names: names})
	if err != nil {
		return browse.Scan{}, err
	}
	return r.NewScan(ctx, place)
}

// FindRecordsAt opens the matches of ScanAt.
func FindRecordsAt(text string, names *idnames.Table) browse.Action {
	return func(ctx context.Context, r *browse.Reader, b *browse.Browser) {
		b.OpenScan(ScanAt(ctx, r, text, names))
	}
}

// GoTo opens a typed address.
func GoTo(text string, names *idnames.Table) browse.Action {
	return func(ctx context.Context, r *browse.Reader, b *browse.Browser) {
		if a, err := ParseAddress(ctx, r, text, names); err != nil {
			b.Note = err.Error()
		} else {
			parent := *b
			browse.Open(a.Name, a.Task, a.Keys...)(ctx, r, b)
			b.Parent = &parent
		}
	}
}

// Find goes to a typed key, or to an address that starts with the name of a PState. A key of the open collection
// that equals the whole text has priority.
func Find(text string, names *idnames.Table) browse.Action {
	return func(ctx context.Context, r *browse.Reader, b *browse.Browser) {
		q := browse.Query{Text: text, Names: names}
		isKey := !strings.HasPrefix(strings.TrimSpace(text), "$$")
		if !isKey {
			_, _, unknown := cutObject(r, text)
			m, err := r.Find(ctx, b.Place, q)
			isKey = err == nil && (!m.IsPrefix || unknown != nil)
		}
		if isKey {
			browse.Find(q)(ctx, r, b)
		} else {
			GoTo(text, names)(ctx, r, b)
		}
	}
}
