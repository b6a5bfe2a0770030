package tui

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
)

// helpOverlay returns the help screen. It lists the keys that work in scope s, and explains the symbols.
func helpOverlay(k keymap, s scope.Set) *overlay {
	return &overlay{kind: scope.Help, title: "Keys", text: func(w int) []string {
		return helpLines(k, s, w)
	}}
}

// A helpRow describes several actions in one row.
type helpRow struct{ ids, text string }

// courseScopes has the scopes of the screens of a course.
const courseScopes = scope.Home | scope.Lesson | scope.Marked | scope.SampleRun | scope.Exercise

// basicKeys are the twelve keys that the first chapters need. The help starts with those that apply.
var basicKeys = []action{
	{keys: []string{"enter"}, in: courseScopes, long: "continue, or open what is selected"},
	{keys: []string{"esc"}, in: courseScopes | scope.Stepper, long: "go back"},
	{keys: []string{"up", "down"}, in: courseScopes | scope.Stepper, long: "select a row, or scroll"},
	{keys: []string{"n"}, in: courseScopes, long: "go to the next lesson or exercise"},
	{keys: []string{"e"}, in: courseScopes | scope.Project, long: "edit the sample or your file; every save is checked"},
	{keys: []string{"x"}, in: courseScopes | scope.Stepper, long: "run the sample, or your file's Main"},
	{keys: []string{"8"}, in: courseScopes | scope.Stepper, long: "open the prompt: append a record, and watch it move"},
	{
		keys: []string{"left", "right"}, in: courseScopes | scope.Stepper, except: scope.App,
		long: "step back or forward through a run",
	},
	{keys: []string{"tab"}, in: courseScopes | scope.Stepper, long: "focus the next pane"},
	{keys: []string{"h"}, in: courseScopes, long: "show a hint for an exercise"},
}

// sharedRows combine actions that differ only in a direction or a number.
var sharedRows = []helpRow{
	{"pane.1 pane.2 pane.3 pane.4 pane.5 pane.6 pane.7 pane.9", "focus a pane, even if its tab is hidden"},
	{"pane.next pane.previous", "focus the next or previous pane"},
	{"step.back step.on", "step back or forward through the run"},
	{"pane.left pane.right", "scroll left or right"},
	{"undo redo", "undo or redo the last reset"},
	{"step.event.back step.event.on", "go to the previous or next event"},
	{"step.record.back step.record.on", "go to the previous or next append"},
	{"step.write.back step.write.on", "go to the previous or next write"},
	{"step.replica.back step.replica.on", "go to the previous or next step of an election"},
	{"step.first step.last", "go to the start or end of the run"},
	{"play play.space", "play or pause the run"},
	{"play.slower play.faster", "play slower or faster"},
	{"move.up move.down", "move up or down"},
	{"move.half.up move.half.down", "half a page up or down"},
	{"move.page.up move.page.down", "page up or down"},
	{"move.top move.bottom", "go to the top or bottom"},
	{"quit quit.now", "quit"},
}

// merge replaces the row's actions in a list with a single one.
func (r helpRow) merge(list []*action) []*action {
	var merged *action
	for _, id := range strings.Fields(r.ids) {
		switch i := slices.IndexFunc(list, func(a *action) bool { return a.id == id }); {
		case i < 0:
		case merged == nil:
			first := *list[i]
			first.long = r.text
			merged, list[i] = &first, &first
		default:
			merged.keys = slices.Concat(merged.keys, list[i].keys)
			list = slices.Delete(list, i, i+1)
		}
	}
	return list
}

// listed returns the actions for the help and the palette. It usually includes those that cannot be done yet. Most of
// them never apply to a real cluster, so there it omits them.
func (k keymap) listed(s scope.Set) keymap {
	return slices.DeleteFunc(k.in(s), func(a *action) bool { return s&scope.RealData != 0 && a.reason() != "" })
}

// helpActions returns the rows of the help in order, each with the title of its section.
func helpActions(k keymap, s scope.Set) []action {
	var first, own, others []action
	list := k.listed(s)
	for _, row := range basicKeys {
		if row.appliesIn(s) {
			row.section = "Start here"
			first = append(first, row)
		}
	}
	if s&(scope.RealData|scope.File) != 0 {
		first = slices.DeleteFunc(first, func(row action) bool { return list.find(row.keys[0], s) == nil })
	}
	for _, row := range sharedRows {
		list = row.merge(list)
	}
	for _, a := range list {
		if row := *a; belongsToPane(a, s) {
			row.section = "This pane"
			own = append(own, row)
		} else {
			others = append(others, row)
		}
	}
	return slices.Concat(first, own, others)
}

func helpLines(k keymap, s scope.Set, w int) []string {
	var out []string
	var current section
	for _, a := range helpActions(k, s) {
		if a.section != current {
			if current != "" {
				out = append(out, "")
			}
			current = a.section
			out = append(out, draw.Title.Render(string(current)))
		}
		out = append(out, helpLine(&a, w)...)
	}
	out = append(out, "")
	out = append(out, draw.Title.Render("Symbols"))
	if s&(scope.Project|scope.File) == 0 {
		for _, st := range verdictview.StatusOrder {
			sg := verdictview.StatusSign(st)
			out = append(out, draw.Truncate("  "+sg.Style.Render(draw.Fit(sg.Glyph, 12))+sg.Word, w))
		}
	}
	symbols := runSymbols
	if s&scope.RealData != 0 {
		symbols = clusterSymbols
	}
	for _, sg := range slices.Concat(symbols, scrollSymbols) {
		out = append(out, draw.Truncate("  "+sg.style.Render(draw.Fit(sg.glyph, 12))+sg.word, w))
	}
	return append(out, "", draw.Muted.Render("Mouse: click to select, wheel to scroll, shift+drag to select text."))
}

// belongsToPane reports whether an action is specific to the focused pane, or is one of its main uses.
func belongsToPane(a *action, s scope.Set) bool {
	if a.id == "play" || a.id == "fault" {
		return s&(scope.Partitions|scope.PStates|scope.Journal|scope.Source) != 0
	}
	return a.in&s&scope.Panes != 0 && a.in&scope.Panes != scope.Panes
}

const helpKeyWidth = 17 // width of the help screen's key column, in cells

func helpLine(a *action, w int) []string {
	lead := "  " + draw.Key.Render(draw.Pad(a.labels(), helpKeyWidth-2)) + "  "
	return draw.Indent(draw.Wrap(a.long, w-draw.Width(lead)), lead)
}
