package tui

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// renderBench draws the workbench.
func (m *model) renderBench() []string {
	b := m.bench
	f := layout(m.w, m.h, b.arrangement)
	lines := make([]string, m.h)
	if f.head.h > 0 {
		lines[f.head.y] = m.benchHead()
	}
	if f.tabs.h > 0 {
		lines[f.tabs.y] = m.withRunName(m.tabLine(f.tabs.w), " ")
	}
	for _, r := range f.rules {
		if !f.panes[0].titled { // boxes have their own borders
			lines[r.y] = draw.Border.Render(draw.Rule(r.w))
		}
	}
	if r := f.way(); r.h > 0 && m.steps() {
		lines[r.y] = b.Travel.ProgressBar(r.w)
	}
	if f.strip.h == 1 {
		lines[f.strip.y] = m.liveStrip(f.strip.w)
	} else {
		copy(lines[f.strip.y:], m.strip(f.strip.w))
	}
	copy(lines[f.prompt.y:], m.promptLines(f.prompt))
	for _, p := range f.panes {
		for i, l := range m.drawPane(p) {
			lines[p.y+i] += l
		}
	}
	return lines
}

func (m *model) benchHead() string {
	b := m.bench
	if b.teaches {
		return m.lessonHead()
	}
	if b.exercise == nil {
		status := draw.Muted.Render("stepper")
		switch {
		case !b.has(sourcePane) && b.Kind == runview.Cluster:
			status = ""
		case b.main != 0:
			status = mainRuns()
		case b.project != nil:
			status = b.project.status()
		case b.versions.stale():
			status = draw.Warning.Render(m.staleSays())
		}
		return draw.Justify(" "+draw.Title.Render(b.title), " "+status+" ", m.w)
	}
	chapter := m.course.chapters[m.course.items[b.item].chapter].Title
	return draw.Justify(" "+draw.Muted.Render(chapter+" · ")+draw.Title.Render(b.title),
		m.sharingBadge()+m.benchStatus()+" ", m.w)
}

// paneTitle is a pane's number and name.
func (b *bench) paneTitle(id paneID) string {
	if !b.has(taskPane) { // a recorded run alone has fewer panes
		return strconv.Itoa(slices.Index(b.panes, id)+1) + " " + paneNames[id]
	}
	if id == taskPane && b.teaches {
		return id.key() + " Lesson"
	}
	if id == taskPane && b.project != nil {
		return id.key() + " Output"
	}
	return id.key() + " " + paneNames[id]
}

// tabsOf returns the panes of a group that get a tab: the one on top, and those with something to show. The keys of the
// others still work.
func (m *model) tabsOf(group []paneID, top paneID) []paneID {
	return slices.DeleteFunc(slices.Clone(group), func(id paneID) bool { return id != top && m.isEmpty(id) })
}

func (m *model) isEmpty(id paneID) bool {
	b, a := m.bench, m.try()
	pending := a != nil && a.status() == "" // tabs should not come and go while the first verdict is awaited
	switch id {
	case partitionsPane, pstatesPane:
		return len(b.Travel.Modules) == 0 && !pending && !b.deploys
	case journalPane:
		return b.Travel.IsEmpty() && b.Output == "" && !pending
	case costPane:
		return a != nil && a.cost == nil && !a.measuring
	}
	return false
}

// tabTitles returns the titles of the panes for a line of w cells, and the gap between them. Each title has a cell
// before it, and includes the one after it if there is room. If there still is none, the longest names are abbreviated,
// except that of the pane on top.
func (b *bench) tabTitles(panes []paneID, w int) (titles []string, gap int) {
	fit := func(longest int, after string, gap int) bool {
		titles = titles[:0]
		need := -gap
		for _, id := range panes {
			t := b.paneTitle(id)
			if id != b.focus && id != b.place(panes).id && len(t) > longest {
				t = strings.TrimSpace(t[:longest])
			}
			titles, need = append(titles, t+after), need+1+len(t+after)+gap
		}
		return need <= w
	}
	longest := len("3 Partitions")
	if fit(longest, " ", 1) {
		return titles, 1
	}
	if !fit(longest, " ", 0) {
		for !fit(longest, "", 0) && longest > 1 {
			longest--
		}
	}
	return titles, 0
}

// tabLine names all panes, the focused one marked.
func (m *model) tabLine(w int) string {
	b := m.bench
	var out []string
	panes := m.tabsOf(b.panes, b.focus)
	titles, gap := b.tabTitles(panes, w)
	for i, id := range panes {
		t := titles[i]
		if id == b.focus {
			out = append(out, draw.Focused.Render(draw.HereGlyph+t))
		} else if m.sees(id) {
			out = append(out, draw.Title.Render(" "+t))
		} else {
			out = append(out, draw.Muted.Render(" "+t))
		}
	}
	return draw.Fit(strings.Join(out, draw.Spaces(gap)), w)
}

// drawPane draws a pane with the titles of its place.
func (m *model) drawPane(p placed) []string {
	in := p.inner()
	s := m.scrollOf(p.id)
	s.Above, s.Below = false, false
	var text []string
	// One cell stays free at each side, so that texts do not touch what is beside them.
	for _, l := range draw.Box(m.paneLines(p.id, in.w-2, in.h), in.w-2, in.h) {
		text = append(text, " "+l+" ")
	}
	if text = s.AddIndicators(text); !p.titled {
		return text
	}
	border := draw.PaneBorder(p.id == m.bench.focus && !m.atPrompt())
	text = border.Around(m.placeTitle(p, border), text, p.w)
	if slices.Contains(p.group, partitionsPane) && slices.Contains(stepPanes, p.id) {
		text[0] = m.withRunName(text[0], ansi.Strip(border.Rule(1)))
	}
	return text
}

// placeTitle names the panes of a place on a line; the one on top is marked when it has the focus.
func (m *model) placeTitle(p placed, border draw.BoxBorder) string {
	b := m.bench
	s := ""
	p.group = m.tabsOf(p.group, p.id)
	titles, gap := b.tabTitles(p.group, p.w-2)
	for i, id := range p.group {
		t := titles[i]
		switch {
		case id == b.focus && id == p.id && !m.atPrompt():
			s += draw.Focused.Render(draw.HereGlyph + t)
		case id == p.id:
			s += draw.Title.Render(" " + t)
		default:
			s += draw.Muted.Render(" " + t)
		}
		if i < len(p.group)-1 {
			s += border.Rule(gap)
		}
	}
	return s
}

// paneLines draws the content of a pane.
func (m *model) paneLines(id paneID, w, h int) []string {
	b := m.bench
	if b.project != nil && !slices.Contains(stepPanes, id) && id != clusterPane {
		return b.projectLines(id, w, h)
	}
	if b.teaches && id == taskPane {
		return m.lessonLines()
	}
	if problem := b.launchProblem(); problem != "" && (id == partitionsPane || id == pstatesPane) {
		return prompt.ErrorLines(problem, w)
	}
	nothing := m.nothingRecorded()
	switch id {
	case taskPane:
		return b.task.Render(w, h, m.taskInfo())
	case verdictPane:
		return b.verdict.Render(w, h, m.try(), m.goOn())
	case sourcePane:
		return m.sourceLines(w, h)
	case costPane:
		return b.cost.Render(w, h, m.try())
	case clusterPane:
		return b.cluster.Render(w, h, m.inFolder())
	case journalPane:
		lines := b.Journal.Render(w, h, b.Travel, m.printed())
		if nothing != "" && !b.Journal.ShowOutput {
			return append(lines[:1:1], append([]string{""}, draw.Wrap(nothing, w)...)...)
		}
		return lines
	}
	switch {
	case nothing != "":
		return draw.Wrap(nothing, w)
	case id == partitionsPane:
		b.Partitions.Selection.Focused = b.focus == id
		b.Partitions.CanSkip, b.Partitions.KeyName = b.Again != nil && b.main == 0, b.Source.KeyName
		b.Partitions.Placement = nil
		if asksAboutThreads(b.exercise) && !m.try().untouched { // the start file's run would give the answer away
			b.Partitions.Placement = b.Source
		}
		return b.Partitions.Render(w, h, b.Travel)
	}
	b.PStates.Selection.Focused = b.focus == id
	return b.PStates.Render(w, h, b.Travel)
}

// strip is the two lines under the panes: where in the journal this is, and what happened there.
func (m *model) strip(w int) []string {
	b := m.bench
	if b.predict != nil {
		return m.predictStrip(w)
	}
	if m.filter != nil && m.over == nil {
		return []string{"", draw.Fit(" "+m.filter.Render("find: ", w-2), w)}
	}
	if b.Kind == runview.Cluster {
		return m.clusterStrip(w)
	}
	if (m.reading() || b.Travel.IsEmpty()) && b.focus == clusterPane && b.cluster.Reachable() {
		say := "Press o to browse the modules' depots and PStates."
		return []string{"", draw.Fit(" "+draw.Muted.Render(say), w)}
	}
	if b.Travel.IsEmpty() {
		return []string{"", ""} // the panes say why
	}
	if m.reading() {
		how := "View it in panes 3 to 6. Step with → and ←."
		if n := b.Travel.Launches; n > 1 {
			how = "View it in panes 3 to 6. Step with → and ←, or switch among " + strconv.Itoa(n) + " launches with m."
		}
		return []string{draw.Fit(" "+draw.Muted.Render(m.recorded()), w), draw.Fit(" "+draw.Muted.Render(how), w)}
	}
	e := b.Travel.Current()
	first := draw.Title.Render(b.Travel.Status())
	summary := b.Partitions.Totals() != "" && m.sees(partitionsPane) && !m.atPrompt() &&
		(b.focus == partitionsPane || !b.stepping())
	if summary {
		first = draw.Title.Render("Summary: " + b.Partitions.Totals())
	}
	if b.Kind == runview.Main {
		first = draw.Muted.Render("Main · ") + first
	} else if b.Kind == runview.Workload {
		first = draw.Muted.Render("Workload · ") + first
	}
	if b.Playing != 0 {
		first += draw.Muted.Render(" · playing, " + m.pace().String())
	}
	if summary {
		how := cmp.Or(b.Travel.Truncated, "Press ← to step back through the run, or 0 to go to its start.")
		return []string{draw.Fit(" "+first, w), draw.Fit(" "+draw.Muted.Render(how), w)}
	}
	if e == nil {
		return []string{draw.Fit(" "+first, w), draw.Fit(" Press → to step to the first entry.", w)}
	}
	at := draw.Muted.Render(e.At)
	if s := b.Source.TextOf(e); s != "" {
		at = draw.Muted.Render(e.At+"  ") + draw.Code.Render(s)
	} else if b.Source.IsElsewhere(e.At) {
		at = draw.Muted.Render("outside " + b.Source.First().Name) // what the grader does itself
	}
	said := b.Travel.Describer().Describe(e)
	if e.Kind == journal.Hop {
		said += draw.Muted.Render(", " + b.Travel.Describer().Carrying(e))
	}
	if left := b.Travel.Truncated; left != "" && b.Travel.AtEnd() {
		if room := w - 2 - draw.Width(left) - 2; draw.Width(said) <= room {
			said = draw.Justify(said, draw.Notice.Render(left), w-2)
		} else {
			said = draw.Notice.Render(left)
		}
	}
	room := w - draw.Width(first) - 6
	if draw.Width(at) <= room {
		return []string{draw.Justify(" "+first, at+" ", w), draw.Fit(" "+said, w)}
	}
	return []string{draw.Justify(" "+first, draw.Truncate(at, room)+" ", w), draw.Fit(" "+said, w)}
}

// reading reports whether only the task, the verdict or the cluster is seen, so that the position in the journal
// is of no interest.
func (m *model) reading() bool {
	b := m.bench
	alone := len(layout(m.w, m.h, b.arrangement).panes) == 1
	return alone && b.Travel.AtInitial() && !slices.Contains(stepPanes, b.focus)
}

// recorded says what there is to step through.
func (m *model) recorded() string {
	of := "this file"
	switch {
	case m.bench.Kind == runview.Live:
		of = "your inputs"
	case m.bench.Kind == runview.Main, m.bench.project != nil:
		of = "Main"
	case m.try().untouched:
		of = "the start file"
	}
	return "Recorded a run of " + of + ": " + stepper.CountEntries(len(m.bench.Travel.Visible)) + "."
}

// nothingRecorded says why an exercise has no run to step through, "" when it has one.
func (m *model) nothingRecorded() string {
	b, say := m.bench, nothingRan(m.try())
	switch {
	case b.Kind == runview.Cluster:
		return b.real.data.Placeholder()
	case b.Kind == runview.Live:
		return b.live.placeholder()
	case b.project != nil && b.Travel.IsEmpty() && b.project.ran == nil:
		return b.project.status()
	case b.project != nil && b.Travel.IsEmpty():
		return "No run was recorded. Press 2 for the reason."
	case b.exercise == nil || !b.Travel.IsEmpty():
		return ""
	case b.Kind == runview.Main:
		say = "Main launched no module, so there is nothing to step through."
	case m.try().grading:
		return m.try().working()
	}
	if isOnCluster(b.exercise) {
		say += " This exercise uses the cluster: press 7 to see it."
	}
	return say
}

// steps reports whether the position in a run is of interest, and its end no secret.
func (m *model) steps() bool {
	t := m.bench.Travel
	return noJournal(m) == "" && !t.Covered && !m.reading()
}
