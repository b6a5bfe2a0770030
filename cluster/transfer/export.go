package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Export describes an export of a depot or PState as JSON Lines. Its Run method performs the export.
type Export struct {
	Client Client
	// Name is the name of a depot or a PState.
	Module, Name string
	// Partitions are the partitions to export. If it is empty, all are exported.
	Partitions []int
	// Progress is called after each page with the totals so far. It may be nil.
	Progress func(Exported)
}

// Exported is the result of an export.
type Exported struct {
	Lines int64
	// Offsets is the number of depot offsets processed so far, out of Total. Both are 0 for a PState.
	Offsets, Total int64
	// Trimmed is the number of offsets that the export missed because the depot was trimmed while the export was
	// running.
	Trimmed int64
}

// Run writes JSON Lines to w. Each write consists of whole lines.
func (e Export) Run(ctx context.Context, w io.Writer) (Exported, error) {
	x := &exporter{Export: e, w: w}
	run := x.exportDepot
	if strings.HasPrefix(e.Name, "$$") {
		run = x.exportPState
	}
	err := run(ctx)
	return x.totals, err
}

type exporter struct {
	Export
	w      io.Writer
	page   []byte
	totals Exported
}

// partitions returns the numbers of the partitions to export, in ascending order. n is the total number of partitions
// in the depot or PState.
func (x *exporter) partitions(n int) ([]int, error) {
	var out []int
	for _, p := range x.Partitions {
		if p < 0 || p >= n {
			return nil, fmt.Errorf("%s has no partition %d: its partitions are 0 to %d", x.Name, p, n-1)
		}
	}
	for p := range n {
		if len(x.Partitions) == 0 || slices.Contains(x.Partitions, p) {
			out = append(out, p)
		}
	}
	return out, nil
}

func (x *exporter) flush(lines int) error {
	if _, err := x.w.Write(x.page); err != nil {
		return err
	}
	x.page, x.totals.Lines = x.page[:0], x.totals.Lines+int64(lines)
	if x.Progress != nil {
		x.Progress(x.totals)
	}
	return nil
}

func (x *exporter) readError(partition int, err error) error {
	return fmt.Errorf("export partition %d of %s: %w", partition, x.Name, err)
}

func (x *exporter) exportDepot(ctx context.Context) error {
	n, err := x.Client.DepotInfo(ctx, x.Module, x.Name)
	if err != nil {
		return err
	}
	partitions, err := x.partitions(n)
	if err != nil {
		return err
	}
	offsets := make([]task.Offsets, n)
	for _, p := range partitions {
		if offsets[p], err = x.Client.PartitionInfo(ctx, x.Module, x.Name, p); err != nil {
			return x.readError(p, err)
		}
		x.totals.Total += offsets[p].End - offsets[p].Start
	}
	for _, p := range partitions {
		if err := x.exportRecords(ctx, p, offsets[p].Start, offsets[p].End); err != nil {
			return err
		}
	}
	return nil
}

func (x *exporter) exportRecords(ctx context.Context, partition int, from, to int64) error {
	for from < to {
		page, err := x.Client.DepotPage(ctx, x.Module, x.Name, partition, from, to)
		if errors.Is(err, depot.ErrOffset) {
			if now, e := x.Client.PartitionInfo(ctx, x.Module, x.Name, partition); e == nil && now.Start > from {
				page, err = task.Followed{Next: min(now.Start, to)}, nil
				x.totals.Trimmed += page.Next - from
			}
		}
		if err != nil {
			return x.readError(partition, err)
		}
		for _, r := range page.Records {
			x.page = append(encodeRecord(x.page, r.Value), '\n')
		}
		x.totals.Offsets, from = x.totals.Offsets+page.Next-from, page.Next
		if err := x.flush(len(page.Records)); err != nil {
			return err
		}
	}
	return nil
}

func (x *exporter) exportPState(ctx context.Context) error {
	program, err := x.Client.ProgramContext(ctx, x.Module)
	if err != nil {
		return err
	}
	global := slices.ContainsFunc(program.PStates, func(s task.PState) bool { return s.Name == x.Name && s.Global })
	partitions, err := x.partitions(program.Partitions(global))
	if err != nil {
		return err
	}
	for _, p := range partitions {
		for entries, err := range x.Client.PStatePages(ctx, x.Module, x.Name, p) {
			if err != nil {
				return x.readError(p, err)
			}
			for _, e := range entries {
				x.page = appendEntry(x.page, p, e)
			}
			if err := x.flush(len(entries)); err != nil {
				return err
			}
		}
	}
	return nil
}

// appendEntry appends a PState entry to b as one line of JSON.
func appendEntry(b []byte, partition int, e pstate.Entry) []byte {
	path, field, v := e.Path, `,"value":`, e.Value
	if last := len(path) - 1; e.InSet {
		path, field, v = path[:last], `,"element":`, path[last]
	}
	b = strconv.AppendInt(append(b, `{"partition":`...), int64(partition), 10)
	b = appendArray(append(b, `,"path":`...), slices.Values(path), 2)
	return append(encode(append(b, field...), v, 1), "}\n"...)
}
