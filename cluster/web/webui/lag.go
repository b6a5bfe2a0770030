package webui

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

// lag describes how far one topology is behind in each partition of one depot. The "lags" template renders it.
type lag struct {
	status.Lag
	Module        string
	Says, Unknown string
	Bars          bars
	// Worst lists the partitions with the highest lag, in descending order.
	Worst []partitionLag
}

type partitionLag struct {
	Partition int
	Lag       int64
}

// maxLagging is the maximum number of partitions in lag.Worst.
const maxLagging = 10

func lagsOf(module string, all []status.Lag) (out []lag) {
	for _, src := range all {
		l, unknown := lag{Lag: src, Module: module}, 0
		values := make([]float64, len(src.Partitions))
		for i, n := range src.Partitions {
			if n == nil {
				values[i] = math.NaN()
				unknown++
			} else if values[i] = float64(*n); *n > 0 {
				l.Worst = append(l.Worst, partitionLag{i, *n})
			}
		}
		partitions := countNoun(int64(len(values)), "partition")
		switch {
		case unknown == len(values):
			l.Unknown = "the lag is unknown, because no worker has reported it."
		case src.Total > 0 && src.Partial:
			l.Says = fmt.Sprintf("a lag of at least %s.", countNoun(src.Total, "record"))
		case src.Total > 0:
			l.Says = fmt.Sprintf("a lag of %s in %d of %s.", countNoun(src.Total, "record"), len(l.Worst), partitions)
		default:
			l.Says = fmt.Sprintf("no lag in %s.", countNoun(int64(len(values)-unknown), "partition"))
		}
		if unknown < len(values) {
			// Draw the bars even if there is no lag. Otherwise the layout would shift whenever the topology catches up.
			l.Bars = drawBars(values, "Lag (records)", "Partition", inItems)
		}
		if unknown > 0 && unknown < len(values) {
			l.Unknown = fmt.Sprintf("The lag of %s is unknown.", countNoun(int64(unknown), "partition"))
			l.Bars.Says += " Shading marks the partitions whose lag is unknown."
		}
		slices.SortStableFunc(l.Worst, func(a, b partitionLag) int { return cmp.Compare(b.Lag, a.Lag) })
		l.Worst = l.Worst[:min(len(l.Worst), maxLagging)]
		out = append(out, l)
	}
	return out
}
