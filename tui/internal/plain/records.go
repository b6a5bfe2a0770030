package plain

import (
	"context"
	"errors"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/inspector"
)

// scanProgressInterval is the time between two reports of a long search.
const scanProgressInterval = 5 * time.Second

// sayRecords answers the word history on a cluster. It prints about a page of the depot records that contain a key.
func (p *plain) sayRecords(ctx context.Context, r *browse.Reader, s inspector.Setting, args string) error {
	if args == "" || args == "next" && p.scan == nil {
		return errors.New(`no search is in progress; type "history $$PSTATE KEY" for the records that contain a key`)
	}
	if args != "next" {
		scan, err := inspector.ScanAt(ctx, r, args, p.run.Travel.Keys.Names())
		if err != nil {
			return err
		}
		p.scan = &scan
	}
	if err := p.scan.Check(r); err != nil {
		return err
	}
	p.say("%s:", p.scan.Title(s.Printer, browseWidth))
	found := 0
	sayRows := func(rows []browse.Row) {
		for _, row := range rows {
			record := s.Printer.Value(row.Value, browseWidth)
			p.say("  %s, task %d, offset %d, %s: %s",
				value.Escape(row.Place.Object), row.Task, row.Key, inspector.AppendTime(row), record)
		}
		found += len(rows)
	}
	// The time limit applies between steps. Within one, it would look like a task that does not answer.
	sayRows(p.scan.Retry(p.ctx, r, browseElements))
	for said := time.Now(); p.scan.IsReady() && found < browseElements && ctx.Err() == nil; {
		if time.Since(said) > scanProgressInterval {
			said = time.Now()
			p.sayProgress()
		}
		sayRows(p.scan.Step(p.ctx, r, browseElements))
	}
	if found == 0 {
		p.say("  None found.")
	} else {
		p.say("%s", inspector.MatchOrder)
	}
	p.sayProgress()
	switch {
	case !p.scan.IsDone():
		p.say(`Type "history next" to continue.`)
	case len(p.scan.Keys) > 1:
		p.say(`Type "history next" to search without %s.`, s.Printer.Value(p.scan.Keys[0], browseWidth))
		p.scan = p.scan.Wider()
	default:
		p.scan = nil
	}
	return nil
}

func (p *plain) sayProgress() {
	extent, gaps := p.scan.Progress()
	for _, text := range append([]string{extent}, gaps...) {
		p.say("%s", inspector.Sentence(text))
	}
}
