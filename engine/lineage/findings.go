package lineage

import "slices"

// A Finding is a number of a depot's records that a target would reflect twice or not at all.
type Finding struct {
	Link
	Kind  Kind
	Count int
	Bound Bound
}

// A Bound relates the true number of records to a count. It is 0 if the count is exact.
type Bound uint8

// The bounds. A count that has both can be wrong in either direction.
const (
	AtMost Bound = 1 << iota
	AtLeast
)

// String returns the words that precede the count.
func (b Bound) String() string {
	return [...]string{"", "up to ", "at least ", "about "}[b&(AtMost|AtLeast)]
}

// Kind is the cause of a Finding.
type Kind uint8

// The kinds of findings.
const (
	Repeated  Kind = iota // the target receives records that it already has
	Dropped               // no source continues where the target's earlier source stopped
	Trimmed               // a rebuild starts after the depot's first record
	Recreated             // a rebuild reads a depot that has replaced another one of the same name
	Replaced              // the target starts at the depot's end, while one that has the earlier records is removed
	Resumed               // the target's source asks for all records, but has already passed some
)

// Findings returns the overlaps and gaps that the update causes.
func (u *Update) Findings() (out []Finding) {
	if u.begun == nil && u.ended == nil {
		return nil
	}
	report := func(l Link, kind Kind, records Records) {
		if f := (Finding{l, kind, records.Count(), u.bound(l, kind)}); f.Count > 0 && !slices.Contains(out, f) {
			out = append(out, f)
		}
	}
	for _, l := range u.links() {
		has := u.received(l, nil)
		report(l, Repeated, has.Without(has.Without(u.coming(l, true, nil))))
	}
	for _, f := range slices.Concat(u.ended, u.begun) {
		if !u.data.Keeps(f.Target) {
			continue
		}
		missing := u.data.Appended(f.Depot).Without(u.received(f.Link, nil)).Without(u.coming(f.Link, false, nil))
		if i := slices.IndexFunc(u.before, func(p Past) bool { return p.Link == f.Link }); i >= 0 {
			report(f.Link, Dropped, missing.Without(u.before[i].Passed))
			continue
		}
		start := u.data.Start(f)
		if start.Rebuilds {
			report(f.Link, Trimmed, missing)
		}
		isNew := !slices.ContainsFunc(u.before, func(p Past) bool { return p.Target == f.Target })
		var deleted, earlier Records
		for _, p := range u.before {
			omitted := !u.data.Declares(p.Target) && slices.ContainsFunc(u.ended, func(e Feed) bool { return e.Link == p.Link })
			if p.Depot == f.Depot && (omitted || !u.data.Keeps(p.Target)) {
				deleted = deleted.Union(p.Received)
			} else if p.Depot != f.Depot && p.Depot.String() == f.Depot.String() {
				earlier = earlier.Union(p.Received)
			}
		}
		switch replaced := missing.Without(missing.Without(deleted)); {
		case !isNew:
		case start.Rebuilds:
			report(f.Link, Recreated, earlier)
		case replaced.Count() > 0:
			report(f.Link, Replaced, replaced)
		case start.Ignored:
			report(f.Link, Resumed, missing)
		}
	}
	return out
}

// bound qualifies the count of a finding.
func (u *Update) bound(l Link, kind Kind) (b Bound) {
	relays := func(via Link) bool {
		first := Link{l.Depot, via.Depot}
		return via.Target == l.Target && u.received(first, nil).Count()+u.coming(first, true, nil).Count() > 0
	}
	indirect := slices.ContainsFunc(u.before, func(p Past) bool { return relays(p.Link) }) ||
		slices.ContainsFunc(u.Next.Feeds, func(f Feed) bool { return relays(f.Link) })
	for _, p := range u.before {
		if p.Link == l || p.Depot.String() == l.Depot.String() && (indirect || kind == Recreated || kind == Replaced) {
			b |= p.Bound
		}
	}
	switch {
	case kind == Dropped || kind == Trimmed || kind == Resumed: // these count the records that the target has not passed
		passedMore := b&AtLeast != 0
		b = 0
		if passedMore {
			b = AtMost
		}
		if indirect {
			b |= AtLeast
		}
	case indirect:
		b |= AtMost
	}
	for _, f := range u.begun {
		if f.Link == l {
			b |= f.Bound
		}
	}
	return b
}

// links pairs every target of the new version with every depot that has been read.
func (u *Update) links() (out []Link) {
	seen := map[Link]bool{}
	for _, f := range u.Next.Feeds {
		for _, p := range u.before {
			if l := (Link{p.Depot, f.Target}); !seen[l] {
				seen[l], out = true, append(out, l)
			}
		}
	}
	return out
}

// received returns the records of a depot that a target reflects, directly or through other depots. Offsets cannot be
// traced through a depot, so a target that has some of its records counts as having all that they derive from. path
// holds the targets that are being visited.
func (u *Update) received(l Link, path []Object) (out Records) {
	for _, p := range u.before {
		switch {
		case p.Target != l.Target || slices.Contains(path, l.Target):
		case p.Depot == l.Depot:
			out = out.Union(p.Received)
		case p.Received.Count() > 0:
			out = out.Union(u.received(Link{l.Depot, p.Depot}, append(path, l.Target)))
		}
	}
	return out
}

// coming returns the existing records of a depot that will reach a target, directly or through other depots. With
// replays, it returns all that new feeds may deliver. Otherwise, it returns those that any feed is certain to deliver.
func (u *Update) coming(l Link, replays bool, path []Object) (out Records) {
	for _, f := range u.Next.Feeds {
		if f.Target != l.Target || slices.Contains(path, l.Target) {
			continue
		}
		begun := slices.ContainsFunc(u.begun, f.Same)
		var unread Records
		if begun && (replays || !u.data.Start(f).Inexact) || !begun && !replays {
			unread = u.data.Appended(f.Depot).Without(f.Skipped).Without(u.data.Passed(f.Source))
		}
		if f.Depot == l.Depot {
			out = out.Union(unread)
			continue
		}
		through := Link{l.Depot, f.Depot}
		out = out.Union(u.coming(through, replays, append(path, l.Target)))
		// If the target has read this depot before, the finding about this depot covers the replay.
		if unread.Count() > 0 && u.received(f.Link, nil).Count() == 0 {
			out = out.Union(u.received(through, nil))
		}
	}
	return out
}
