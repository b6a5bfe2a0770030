package exercises

import (
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
)

// ownDesign is the name of the learner's design in a Comparison.
const ownDesign = "yours"

// Comparison sets the costs of an answer to a brief beside those of the brief's named designs.
type Comparison struct {
	// Designs starts with the learner's.
	Designs []ComparedDesign `json:"designs"`
	// Rows has the comparedCounters in which the designs differ.
	Rows  []ComparedRow `json:"rows"`
	Scale cost.Scale    `json:"-"`
}

// HasOthers reports whether there is a design besides the learner's. c may be nil.
func (c *Comparison) HasOthers() bool { return c != nil && len(c.Designs) > 1 }

// ComparedDesign is a column of a Comparison.
type ComparedDesign struct {
	Name     string `json:"name"`
	TradeOff string `json:"trade_off,omitempty"`
	// Flows is cost.Report.Flows.
	Flows            [][]string `json:"flows"`
	BusiestTaskShare float64    `json:"busiest_task_share"`
}

// ComparedRow has one cost of an operation, with a value for each design.
type ComparedRow struct {
	Operation string       `json:"operation"`
	Name      string       `json:"counter"`
	Counter   cost.Counter `json:"-"`
	Values    []float64    `json:"values"`
}

// comparedCounters omits the sizes, which differ even between two spellings of one design.
var comparedCounters = []cost.Counter{cost.Requests, cost.Hops, cost.Seeks, cost.RowsRead, cost.RowsWritten}

// Compare compares own, the result of Cost, with the named designs. It returns nil unless e is a brief and own is a
// complete report. It omits a design that fails the workload. An error indicates a problem with the machine.
func (e *Exercise) Compare(ctx context.Context, g Grader, own *cost.Report, o Options) (*Comparison, error) {
	if !e.IsBrief || own == nil || own.Scale == nil {
		return nil, nil
	}
	c := &Comparison{Scale: *own.Scale}
	var reports []*cost.Report
	add := func(d Design, r *cost.Report) {
		reports = append(reports, r)
		c.Designs = append(c.Designs, ComparedDesign{d.Name, d.TradeOff, r.Flows, r.BusiestTaskShare})
	}
	add(Design{Name: ownDesign}, own)
	for _, d := range e.Designs() {
		r, err := e.cachedCost(ctx, g, d.Source, d.measured, o.Timeout)
		if err != nil {
			return nil, err
		}
		if r != nil && r.Scale != nil {
			add(d, r)
		}
	}
	c.Rows = differingRows(reports)
	return c, nil
}

// differingRows returns the rows whose values differ when they are printed. A design without ticks has no idle
// operations, which therefore cost it nothing. A later idle operation gets only the rows that have changed.
func differingRows(reports []*cost.Report) []ComparedRow {
	var operations []cost.Operation
	for _, r := range reports {
		for _, op := range r.Operations {
			if !slices.ContainsFunc(operations, func(known cost.Operation) bool { return known.Name == op.Name }) {
				operations = append(operations, op)
			}
		}
	}
	rows := []ComparedRow{}
	idle := map[string][]float64{} // the latest values of each counter in an idle operation
	for _, operation := range operations {
		for _, counter := range comparedCounters {
			row := ComparedRow{operation.Name, counter.Name, counter, make([]float64, len(reports))}
			differs := false
			for i, r := range reports {
				if op := r.Operation(operation.Name); op != nil {
					row.Values[i] = counter.Of(op.Counts)
				}
				differs = differs || counter.Format(row.Values[i]) != counter.Format(row.Values[0])
			}
			if operation.Idle {
				differs = differs && !slices.Equal(row.Values, idle[counter.Name])
				idle[counter.Name] = row.Values
			}
			if differs {
				rows = append(rows, row)
			}
		}
	}
	return rows
}
