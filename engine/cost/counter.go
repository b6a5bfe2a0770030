package cost

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Counter describes one field of Counts, such as Hops: how to read the field and how to print it.
type Counter struct {
	// Name is the field's name in JSON. Label is its human-readable name.
	Name, Label string
	Of          func(Counts) float64
	// unit and verb are used to build phrases. In "reads 3 rows", the unit is "row" and the verb is "reads". Byte
	// counters have no unit, because their values are formatted as sizes, such as "16 kB".
	unit, verb string
	// noise is the smallest difference between two values of this counter that is worth reporting.
	noise float64
}

// The counters.
var (
	Hops      = Counter{"hops", "hops", func(c Counts) float64 { return c.Hops }, "hop", "takes", 8}
	BytesSent = Counter{"bytes_sent", "bytes sent", func(c Counts) float64 { return c.BytesSent }, "", "sends", 1000}
	Tasks     = Counter{"tasks", "tasks", func(c Counts) float64 { return c.Tasks }, "task", "visits", 8}
	RowsRead  = Counter{"rows_read", "rows read", func(c Counts) float64 { return c.RowsRead }, "row", "reads", 16}
	BytesRead = Counter{"bytes_read", "bytes read", func(c Counts) float64 { return c.BytesRead }, "", "reads", 400}

	RowsWritten = Counter{
		"rows_written", "rows written", func(c Counts) float64 { return c.RowsWritten }, "row", "writes", 16,
	}
	BytesWritten = Counter{
		"bytes_written", "bytes written", func(c Counts) float64 { return c.BytesWritten }, "", "writes", 400,
	}
	LongestEvent = Counter{
		"longest_event", "longest event", func(c Counts) float64 { return c.LongestEvent }, "row",
		"touches, in a single event,", 150,
	}
	SerialHops = Counter{
		"serial_hops", "serial hops", func(c Counts) float64 { return c.SerialHops }, "serial hop", "takes", 8,
	}
	RowsRetained = Counter{
		"rows_retained", "rows retained", func(c Counts) float64 { return c.RowsRetained }, "row", "retains", 16,
	}
	Seeks          = Counter{"seeks", "seeks", func(c Counts) float64 { return c.Seeks }, "seek", "takes", 8}
	RowsInSequence = Counter{
		"rows_in_sequence", "rows in sequence", func(c Counts) float64 { return c.RowsInSequence }, "row", "scans", 16,
	}
	// Requests is not among the Counters, because only a brief has it.
	Requests = Counter{"requests", "requests", func(c Counts) float64 { return c.Requests }, "request", "makes", 8}

	// columns are the counters that fit into Report.Table.
	columns      = []Counter{Hops, Tasks, BytesSent, RowsRead, BytesRead, RowsWritten, BytesWritten, LongestEvent}
	belowColumns = []Counter{SerialHops, RowsRetained}
	// kindsOfRead show how the rows were read. They grow with RowsRead, so their growth is not reported again.
	kindsOfRead = []Counter{Seeks, RowsInSequence}

	growing  = slices.Concat(columns, belowColumns)
	Counters = slices.Concat(growing, kindsOfRead)
)

// Format formats the counter value v for a table cell, such as "1.5" or "16 kB".
func (c Counter) Format(v float64) string {
	switch {
	case c.unit != "":
		return formatNumber(v)
	case v < 999.5:
		return formatNumber(math.Round(v)) + " B"
	case v < 999_500:
		return formatNumber(v/1e3) + " kB"
	}
	return formatNumber(v/1e6) + " MB"
}

// Amount returns a value of the counter with its unit: "1.5 hops", "16 kB".
func (c Counter) Amount(v float64) string {
	s := c.Format(v)
	switch {
	case c.unit == "":
		return s
	case s == "1":
		return "1 " + c.unit
	}
	return s + " " + c.unit + "s"
}

// Phrase formats v with the counter's verb and unit, for example "reads 3 rows".
func (c Counter) Phrase(v float64) string { return c.verb + " " + c.Amount(v) }

// formatNumber formats v with two significant digits if it is below 10, and otherwise as an integer.
func formatNumber(v float64) string {
	if v >= 9.95 || v == 0 {
		return fmt.Sprintf("%.0f", v)
	}
	rounded, _ := strconv.ParseFloat(fmt.Sprintf("%.2g", v), 64)
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}

// String describes the hops, reads and writes, for example "reads 2 rows (16 kB)". It omits counts that are 0.
func (c Counts) String() string {
	var parts []string
	if c.Requests > 0 {
		parts = append(parts, Requests.Amount(c.Requests))
	}
	if c.Hops > 0 {
		parts = append(parts, fmt.Sprintf("%s (%s)", Hops.Amount(c.Hops), BytesSent.Amount(c.BytesSent)))
	}
	if c.RowsRead > 0 {
		read := fmt.Sprintf("%s (%s)", RowsRead.Phrase(c.RowsRead), BytesRead.Amount(c.BytesRead))
		if c.RowsInSequence > 0 { // otherwise, each row is a seek
			read += " with " + Seeks.Amount(c.Seeks)
		}
		parts = append(parts, read)
	} else if c.Seeks > 0 {
		parts = append(parts, Seeks.Amount(c.Seeks))
	}
	if c.RowsWritten > 0 {
		parts = append(parts, fmt.Sprintf("%s (%s)", RowsWritten.Phrase(c.RowsWritten), BytesWritten.Amount(c.BytesWritten)))
	}
	return strings.Join(parts, ", ")
}
