package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// offsets is the offset range of a depot partition. End is exclusive.
type offsets struct {
	Partition int   `json:"partition"`
	Start     int64 `json:"start"`
	End       int64 `json:"end"`
	// Silent holds the error message if the partition's offsets could not be read.
	Silent string `json:"silent,omitempty"`
}

// offsetsTimeout limits the wait for a depot's offsets. When it expires, the offsets received so far are printed.
const offsetsTimeout = 5 * time.Second

// depotOffsets holds the offset ranges of all partitions of a depot.
type depotOffsets []offsets

// Lacks implements partialResult. It returns a message if the offsets of some partitions are missing, and "" otherwise.
func (all depotOffsets) Lacks() string {
	n := 0
	for _, o := range all {
		if o.Silent != "" {
			n++
		}
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("could not get the offsets of some partitions (%d out of %s)", n,
		plural.Count(len(all), "partition"))
}

type record struct {
	Offset int64     `json:"offset"`
	Value  printable `json:"value"`
	// Type is the type name of Value if Value is a *value.Record, and "" otherwise.
	Type string `json:"type,omitempty"`
	// Exact is the value in a lossless form that the append command accepts.
	Exact string `json:"exact,omitempty"`
	// Error is set if the record's migration failed.
	Error string `json:"error,omitempty"`
}

// partitionRange is a range of records in a depot partition. The range may be too large for memory, so the records are
// streamed to the output.
type partitionRange struct {
	offsets
	// Records holds the whole range in memory. It is filled in only for JSON output.
	Records  []record `json:"records"`
	read     func(each func(r record) error) error
	failures int // the number of records so far whose migration failed
}

// Lacks implements partialResult. It returns a message if some records failed to migrate, and "" otherwise.
func (p *partitionRange) Lacks() string {
	if p.failures == 0 {
		return ""
	}
	return fmt.Sprintf("the migration failed for %s in this offset range; fix the migration function and update the "+
		"module", plural.Count(p.failures, "record"))
}

// collect reads all records into p.Records.
func (p *partitionRange) collect() error {
	p.Records = []record{}
	return p.read(func(one record) error {
		if one.Error == "" {
			one.Exact = value.Exact(one.Value.v)
		}
		if typed, ok := one.Value.v.(*value.Record); ok {
			one.Type = typed.TypeName()
		}
		p.Records = append(p.Records, one)
		return nil
	})
}

// fetchOffsets returns the start and end offsets of each partition of a depot.
func fetchOffsets(ctx context.Context, c *client.Opened, module, depot string) (depotOffsets, error) {
	fetchCtx, cancel := context.WithTimeout(ctx, offsetsTimeout)
	defer cancel()
	ps, err := c.Partitions(fetchCtx, module, depot)
	if err == nil {
		err = context.Cause(ctx)
	}
	if err != nil {
		return nil, err
	}
	out := make(depotOffsets, len(ps))
	for i, p := range ps {
		out[i] = offsets{Partition: i, Start: p.Start, End: p.End}
		switch {
		case errors.Is(p.Err, context.DeadlineExceeded):
			out[i].Silent = fmt.Sprintf("the worker did not respond within %v", offsetsTimeout)
		case p.Err != nil:
			out[i].Silent = p.Err.Error()
		}
	}
	return out, nil
}

// readRange returns a partition's records in the offset range [from, to). Negative offsets count from the end. The
// range is clamped to the stored records.
func readRange(
	ctx context.Context, c *client.Opened, module, depot string, partition int, from, to int64,
) (*partitionRange, error) {
	o, err := c.PartitionInfo(ctx, module, depot, partition)
	if err != nil {
		return nil, err
	}
	if from < 0 {
		from += o.End
	}
	if to < 0 {
		to += o.End
	}
	from, to = max(from, o.Start), min(to, o.End)
	const page = 100
	p := &partitionRange{offsets: offsets{Partition: partition, Start: o.Start, End: o.End}}
	p.read = func(each func(r record) error) error {
		for ; from < to; from += page {
			rs, err := browse.Records(ctx, c.Router, module, depot, partition, from, min(from+page, to))
			if err != nil {
				return err
			}
			for _, r := range rs {
				if r.Dropped {
					continue
				}
				if r.Why != "" {
					p.failures++
				}
				if err := each(record{Offset: r.Offset, Value: printable{r.Value}, Error: r.Why}); err != nil {
					return err
				}
			}
		}
		return nil
	}
	return p, nil
}

func newDepot() *cobra.Command {
	var partition int
	var from, to int64
	var cmd *cobra.Command
	cmd = moduleCommand(&cobra.Command{
		Use: "depot MODULE '*DEPOT'", Short: "Show the offsets or records of a depot",
		Long: "Print the start and end offsets of each partition of a depot.\n\nWith --partition, print the records of " +
			"that partition instead. By default, the\nlast 10 records are printed. To choose a range of offsets, use " +
			"--from\n(inclusive) and --to (exclusive).",
		Example: "  ramaworkshop depot Words '*words'\n" +
			"  ramaworkshop depot Words '*words' --partition 0 --from 0 --to 10",
	}, 2, 2, func(ctx context.Context, c *client.Opened, args []string) (any, error) {
		if err := checkDepotName(c, args[0], args[1]); err != nil {
			return nil, err
		}
		set := cmd.Flags().Changed
		if !set("partition") {
			if set("from") || set("to") {
				return nil, fmt.Errorf("--from and --to require --partition, because each partition has its own offsets")
			}
			return fetchOffsets(ctx, c, args[0], args[1])
		}
		if !set("to") {
			to = math.MaxInt64
		}
		p, err := readRange(ctx, c, args[0], args[1], partition, from, to)
		if asJSON, _ := cmd.Flags().GetBool("json"); asJSON && err == nil {
			err = p.collect()
		}
		return p, err
	}, func(cmd *cobra.Command, a any) error {
		w := cmd.OutOrStdout()
		if all, ok := a.(depotOffsets); ok {
			t := newTable(w, "PARTITION", "START", "END")
			for _, o := range all {
				if o.Silent != "" {
					t.row(o.Partition, "-", "-", o.Silent)
				} else {
					t.row(o.Partition, o.Start, o.End)
				}
			}
			return t.Flush()
		}
		p := a.(*partitionRange)
		n := 0
		err := p.read(func(r record) error {
			n++
			if r.Error != "" {
				_, err := fmt.Fprintf(w, "%d  -  %s\n", r.Offset, hangingIndent(r.Error))
				return err
			}
			_, err := fmt.Fprintf(w, "%d  %s\n", r.Offset, r.Value)
			return err
		})
		if n == 0 && err == nil {
			fmt.Fprintf(cmd.ErrOrStderr(), "No records in this range. "+
				"Partition %d has start offset %d and end offset %d (exclusive).\n",
				p.Partition, p.Start, p.End)
		}
		return err
	}, depotNames)
	f := cmd.Flags()
	f.IntVar(&partition, "partition", 0, "print the records of this partition")
	f.Int64Var(&from, "from", -10, "first offset to print; a negative value counts from the end")
	f.Int64Var(&to, "to", 0, "offset at which to stop, exclusive (default: the end of the partition)")
	return cmd
}
