package lineage

import "slices"

// An Object is a depot or a PState. Its ID differs from that of a deleted object with the same name.
type Object struct {
	Name string `json:"name"`
	ID   string `json:"id"`
	// Module is set for a depot of another module. Name is then the depot's name there.
	Module string `json:"module,omitempty"`
}

// String names the object in messages.
func (o Object) String() string {
	if o.Module != "" {
		return o.Name + " of module " + o.Module
	}
	return o.Name
}

// A Link states that the records of a depot are processed into a target.
type Link struct {
	Depot  Object `json:"depot"`
	Target Object `json:"target"`
}

// A Feed is a Link that a source implements.
type Feed struct {
	Link
	// Source is the source's number in the key space.
	Source int `json:"source"`
	// Skipped holds the records before the start of the feed.
	Skipped Records `json:"skipped,omitempty"`
	// Bound qualifies the records that the feed is recorded to have processed.
	Bound Bound `json:"bound,omitempty"`
}

// Same reports whether two feeds connect the same source and target.
func (f Feed) Same(other Feed) bool { return f.Link == other.Link && f.Source == other.Source }

// A Past sums up the feeds of a Link that have ended.
type Past struct {
	Link
	// Received holds the records that they processed. Passed also includes the records before their starts.
	Received Records `json:"received,omitempty"`
	Passed   Records `json:"passed,omitempty"`
	Bound    Bound   `json:"bound,omitempty"`
}

// A History describes the origins of a module's data. Its JSON encoding is stored.
type History struct {
	Feeds []Feed `json:"feeds,omitempty"`
	Past  []Past `json:"past,omitempty"`
}

// Links returns the links of the current and the ended feeds.
func (h History) Links() (links []Link) {
	for _, f := range h.Feeds {
		links = append(links, f.Link)
	}
	for _, p := range h.Past {
		links = append(links, p.Link)
	}
	return links
}

// A Start describes the existing records of a depot from the viewpoint of a new feed.
type Start struct {
	// Skipped holds the records that the feed will not process. If Inexact is set, it may skip more.
	Skipped Records
	Inexact bool
	// Rebuilds is set if the source is meant to process all records. Ignored is set if it asks for them for a new
	// PState, but resumes from its position.
	Rebuilds, Ignored bool
}

// Data describes a module's data at the time of an update.
type Data interface {
	// Appended returns all records that a depot has had, including the trimmed ones.
	Appended(depot Object) Records
	// Passed returns the records that a source has processed or skipped.
	Passed(source int) Records
	// Start describes a feed of the new version.
	Start(f Feed) Start
	// Keeps reports whether an object still has its data after the update.
	Keeps(o Object) bool
	// Declares reports whether the new version declares an object. A launch keeps the data of those that it omits.
	Declares(o Object) bool
	// Stale reports whether the old version has continued to run since the offsets were read.
	Stale() bool
}

// An Update is the step from one History to the next.
type Update struct {
	Next History

	data Data
	// before has the state of every link at the time of the update, as if all feeds had ended.
	before       []Past
	begun, ended []Feed
}

// Update replaces the feeds with those of a new version.
func (h History) Update(feeds []Feed, data Data) *Update {
	u := &Update{data: data, before: slices.Clone(h.Past), Next: History{Past: slices.Clone(h.Past)}}
	for _, f := range h.Feeds {
		passed := data.Passed(f.Source)
		u.before = addPast(u.before, f, passed)
		if !slices.ContainsFunc(feeds, f.Same) {
			if data.Stale() {
				f.Bound |= AtLeast
			}
			u.ended, u.Next.Past = append(u.ended, f), addPast(u.Next.Past, f, passed)
		}
	}
	for _, f := range feeds {
		if i := slices.IndexFunc(h.Feeds, f.Same); i >= 0 {
			f = h.Feeds[i]
		} else {
			start := data.Start(f)
			f.Skipped = start.Skipped
			if start.Inexact || data.Stale() && !start.Rebuilds {
				f.Bound = AtMost
			}
			u.begun = append(u.begun, f)
		}
		u.Next.Feeds = append(u.Next.Feeds, f)
	}
	// The past of a deleted depot matters as long as other data derives from it.
	u.Next.Past = slices.DeleteFunc(u.Next.Past, func(p Past) bool {
		return !data.Keeps(p.Target) && !slices.ContainsFunc(u.before, func(q Past) bool { return q.Depot == p.Target })
	})
	return u
}

func addPast(all []Past, f Feed, passed Records) []Past {
	i := slices.IndexFunc(all, func(p Past) bool { return p.Link == f.Link })
	if i < 0 {
		i, all = len(all), append(all, Past{Link: f.Link})
	}
	p := &all[i]
	p.Bound |= f.Bound
	p.Received, p.Passed = p.Received.Union(passed.Without(f.Skipped)), p.Passed.Union(passed).Union(f.Skipped)
	return all
}
