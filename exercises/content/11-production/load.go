//go:build exercise

package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const runLoad = `
  ramaworkshop run 11-production/kill-the-leader`

// observed holds the results of one run of the load generator. They come from the Report record that the generator
// appends at the end of the run.
type observed struct {
	start, end                  time.Time
	acknowledged, failed, stale int64
}

func (o observed) during(at time.Time) bool { return at.After(o.start) && at.Before(o.end) }

// records reads the latest 5,000 records of each partition of a depot, and returns those with the given type name.
func (p production) records(depot, kind string) (out []any) {
	ctx, cancel := context.WithTimeout(p.t.Context(), readLimit)
	defer cancel()
	d := p.Cluster.Depot(app, depot)
	for partition := range p.Module(app).Tasks {
		info, err := d.PartitionInfo(ctx, partition)
		p.read(depot, err)
		records, err := d.Read(ctx, partition, max(info.Start, info.End-5000), info.End)
		p.read(depot, err)
		for _, r := range records {
			if grade.Field(r, "username") == "load" && strings.HasPrefix(fmt.Sprint(Value(r)), kind+"{") {
				out = append(out, r)
			}
		}
	}
	return out
}

// lastLoad checks that the load generator has completed a run, and returns the latest report.
func (p production) lastLoad() (o observed, ok bool) {
	reports := p.records("*userDepot", "Report")
	ok = p.check("the load generator has finished a run", func() (code, why string) {
		if len(reports) == 0 {
			return "no-load", "The load generator has not stored a report, which it does at the end of a run. If it is " +
				"not running, start it:" + runLoad
		}
		return "", ""
	})
	if !ok {
		return o, false
	}
	number := func(field string) int64 {
		n, _ := grade.Field(reports[len(reports)-1], field).(int64)
		return n
	}
	return observed{
		time.UnixMilli(number("startMillis")), time.UnixMilli(number("endMillis")),
		number("acknowledged"), number("failed"), number("stale"),
	}, true
}

// failedOver checks that the learner took down a leader's node while the load generator was running.
//
// The "kind" argument is the required fault: "kill" or "partition". The "again" argument holds retry instructions for
// the failure message.
func (p production) failedOver(o observed, kind, again string) bool {
	return p.check("a new leader took over during the load", func() (code, why string) {
		code, why = "no-failover", fmt.Sprintf(`The last complete load ran from %s to %s, and no "ramaworkshop cluster %s" `+
			"ran in that time. If a load is running now, wait for it to finish. %s", o.start.Format(time.TimeOnly),
			o.end.Format(time.TimeOnly), kind, again)
		for _, f := range p.Faults(app, kind) {
			if o.during(f.At) && f.Served {
				return "", ""
			}
			if o.during(f.At) {
				code, why = "only-followers", fmt.Sprintf("At the time of the %s, %s led none of the app's workers, so no "+
					"election was needed. To see the leaders, run:%s\n%s", kind, f.Node, status, again)
			}
		}
		return code, why
	})
}

// served verifies that the load generator saw no failed calls or stale reads. It also checks that the depot holds each
// acknowledged append exactly once.
func (p production) served(o observed, again string) bool {
	if !p.check("no call failed, and no read was stale", func() (code, why string) {
		if o.failed > 0 || o.stale > 0 || o.acknowledged == 0 {
			return "calls-failed", fmt.Sprintf("The load generator reported %d acknowledged appends, %d failed calls and "+
				"%d stale reads. See its output for any errors. %s", o.acknowledged, o.failed, o.stale, again)
		}
		return "", ""
	}) {
		return false
	}
	stored := map[any]int{}
	for _, r := range p.records("*listDepot", "CreateList") {
		stored[grade.Field(r, "name")]++
	}
	return p.check("every acknowledged append is stored exactly once", func() (code, why string) {
		for n := range o.acknowledged {
			if name := fmt.Sprint(o.start.UnixMilli(), "-", n); stored[name] != 1 {
				return "not-once", fmt.Sprintf("The report counts the list %q as acknowledged, but *listDepot has %d records "+
					"for it. If you have changed the load generator, restore it:\n  ramaworkshop reset kill-the-leader", name,
					stored[name])
			}
		}
		return "", ""
	})
}
