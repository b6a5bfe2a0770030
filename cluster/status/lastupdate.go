package status

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file decides whether a problem may mention the module's latest update. An update restarts the workers, which
// then forget their failures. But a depot stores when each record was appended, and no record fails before that time.

// updateBefore returns the time of the latest update if the oldest failing record was appended since then. Otherwise
// the failures may be older than the update, and it returns the zero time.
func (h *Health) updateBefore(oldestMillis int64) time.Time {
	if oldestMillis < h.updated.UnixMilli() {
		return time.Time{}
	}
	return h.updated
}

// oldestUnprocessed returns when the oldest record that a microbatch topology has not processed was appended, in
// milliseconds. It returns 0 if that is unknown, or if the topology can fail on a tick, which is not stored.
func oldestUnprocessed(ctx context.Context, c *client.Opened, module, topology string) int64 {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	p, err := c.ProgramContext(ctx, module)
	if err != nil {
		return 0
	}
	isTick := func(s task.Source) bool { return p.Depots[s.Depot].Every > 0 }
	hasTicks := func(t task.Microbatch) bool { return t.Name == topology && slices.ContainsFunc(t.Sources, isTick) }
	asked := time.Now()
	tasks, err := c.Progress(ctx, module, topology)
	if err != nil || slices.ContainsFunc(p.Microbatches, hasTicks) {
		return 0
	}
	var age int64
	for _, t := range tasks {
		for _, s := range t.Sources {
			if s.Next < s.End && s.Waits == 0 { // the record cannot be read
				return 0
			}
			age = max(age, s.Waits)
		}
	}
	if age == 0 {
		return 0
	}
	return asked.UnixMilli() - age
}

// describeUpdate returns a space and a sentence about an update, if that was in the last day.
func describeUpdate(updated time.Time) string {
	const format = " The module was updated %s ago."
	switch age := time.Since(updated); {
	case age < time.Minute:
		return fmt.Sprintf(format, "less than a minute")
	case age < time.Hour:
		return fmt.Sprintf(format, plural.Count(int(age.Minutes()), "minute"))
	case age < 24*time.Hour:
		return fmt.Sprintf(format, plural.Count(int(age.Hours()), "hour"))
	}
	return ""
}
