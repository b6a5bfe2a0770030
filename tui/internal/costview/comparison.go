package costview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// ComparisonLines draws the learner's design, the costs in which the designs differ, and the trade-off of each.
func ComparisonLines(c *exercises.Comparison, w int) []string {
	lines := append([]string{draw.Title.Render("Your design")}, flowLines(c.Designs[0].Flows, w)...)
	if !c.HasOthers() {
		return lines
	}
	rows := comparedCells(c)
	lines = append(append(lines, ""), draw.Wrap(draw.Muted.Render(comparisonCaption(c, rows)), w)...)
	if len(rows) > 0 {
		lines = append(lines, comparisonTable(c, rows, w)...)
	}
	for _, d := range c.Designs[1:] {
		lines = append(lines, "", draw.Title.Render(draw.OneLine(d.Name)))
		lines = append(lines, flowLines(d.Flows, w)...)
		lines = append(lines, draw.Wrap(draw.OneLine(d.TradeOff), min(w, draw.ProseWidth))...)
	}
	return lines
}

// ComparisonText is like ComparisonLines, without styles and in 76 columns.
func ComparisonText(c *exercises.Comparison) []string {
	return draw.SplitLines(ansi.Strip(strings.Join(ComparisonLines(c, 76), "\n")))
}

// ComparisonSentences is like ComparisonLines, for a screen reader.
func ComparisonSentences(c *exercises.Comparison) (sentences []string) {
	add := func(text string) { sentences = append(sentences, draw.OneLine(text)) }
	describe := func(heading string, d exercises.ComparedDesign) {
		add(heading)
		for _, stages := range d.Flows {
			add(strings.Join(stages, " to ") + ".")
		}
	}
	describe("Your design:", c.Designs[0])
	if !c.HasOthers() {
		return sentences
	}
	rows := comparedCells(c)
	add(comparisonCaption(c, rows))
	for _, row := range rows {
		var values []string
		for i, d := range c.Designs {
			values = append(values, d.Name+" "+row.values[i])
		}
		add(fmt.Sprintf("%s, %s: %s.", row.operation, row.counter, strings.Join(values, ", ")))
	}
	for _, d := range c.Designs[1:] {
		describe(fmt.Sprintf("Design %q:", d.Name), d)
		add(d.TradeOff)
	}
	return sentences
}

// flowLines joins the stages of each flow with arrows. A long flow breaks before an arrow, or else after a comma.
func flowLines(flows [][]string, w int) (lines []string) {
	const arrow, indent = " ─▶", "   "
	for _, stages := range flows {
		line := " "
		for i, stage := range stages {
			stage = draw.OneLine(stage)
			if i > 0 && draw.Width(line+arrow+" "+stage) > w {
				lines, line = append(lines, line), indent
			}
			if i > 0 {
				line += arrow
			}
			for k, item := range strings.SplitAfter(stage, ", ") {
				if item = " " + strings.TrimSpace(item); k > 0 && draw.Width(line+item) > w {
					lines, line = append(lines, line), indent+draw.Spaces(draw.Width(arrow))
				}
				line += item
			}
		}
		lines = append(lines, line)
	}
	return lines
}

// cells is a row of the comparison's table.
type cells struct {
	operation, counter string
	values             []string
}

// comparedCells formats the rows, and adds one for the busiest task if its share differs.
func comparedCells(c *exercises.Comparison) (rows []cells) {
	for _, r := range c.Rows {
		row := cells{operation: draw.OneLine(r.Operation), counter: r.Counter.Label}
		for _, v := range r.Values {
			row.values = append(row.values, r.Counter.Format(v))
		}
		rows = append(rows, row)
	}
	busiest := cells{operation: fmt.Sprintf("%d tasks", c.Scale.ManyTasks), counter: "busiest task"}
	for _, d := range c.Designs {
		busiest.values = append(busiest.values, fmt.Sprintf("%.0f%%", 100*d.BusiestTaskShare))
	}
	if slices.Min(busiest.values) != slices.Max(busiest.values) {
		rows = append(rows, busiest)
	}
	return rows
}

func comparisonCaption(c *exercises.Comparison, rows []cells) string {
	if len(rows) == 0 {
		return "The designs do not differ in requests, hops, seeks, rows or balance."
	}
	return fmt.Sprintf("Requests, hops, seeks and rows per operation, where they differ (%d %s, %d tasks):",
		c.Scale.LargeSize, draw.OneLine(c.Scale.Items), c.Scale.Tasks)
}

// comparisonTable has a column for each design. If it is too wide, it wraps the names of the designs, and then gives
// each operation a line of its own.
func comparisonTable(c *exercises.Comparison, rows []cells, w int) (lines []string) {
	const gap = 2
	operationWidth, counterWidth := 0, 0
	for _, row := range rows {
		operationWidth = max(operationWidth, draw.Width(row.operation)+gap)
		counterWidth = max(counterWidth, draw.Width(row.counter))
	}
	headings, widths, total := columnHeadings(c, w)
	if operationWidth+counterWidth+total > w {
		headings, widths, total = columnHeadings(c, len("microbatch"))
	}
	isNarrow := operationWidth+counterWidth+total > w
	if isNarrow {
		operationWidth = gap
	}
	format := func(operation, counter string, values []string) string {
		line := draw.Pad(operation, operationWidth) + draw.Pad(counter, counterWidth)
		for i, v := range values {
			line += draw.AlignRight(v, widths[i])
		}
		return draw.TrimRight(line)
	}
	for _, heading := range headings {
		lines = append(lines, draw.Title.Render(format("", "", heading)))
	}
	for i, row := range rows {
		if i > 0 && row.operation == rows[i-1].operation {
			row.operation = ""
		} else if isNarrow {
			lines, row.operation = append(lines, row.operation), ""
		}
		lines = append(lines, format(row.operation, row.counter, row.values))
	}
	return lines
}

// columnHeadings wraps the names of the designs at limit, and returns them line by line. widths include a gap.
func columnHeadings(c *exercises.Comparison, limit int) (headings [][]string, widths []int, total int) {
	for i, d := range c.Designs {
		width := len("yours")
		for y, part := range draw.Wrap(draw.OneLine(d.Name), limit) {
			if y == len(headings) {
				headings = append(headings, make([]string, len(c.Designs)))
			}
			headings[y][i], width = part, max(width, draw.Width(part))
		}
		widths, total = append(widths, width+2), total+width+2
	}
	return headings, widths, total
}
