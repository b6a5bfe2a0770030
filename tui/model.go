package tui

import (
	"image/color"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
)

// screen is what the window shows.
type screen int

const (
	homeScreen screen = iota
	lessonScreen
	benchScreen // an exercise, or the stepper alone
	tourScreen
)

// model is the state of the whole program. What it shows is drawn at the end of every update, so
// that View has nothing to do but to hand it over.
type model struct {
	set    settings
	shop   *shop // nil for the stepper alone
	grader exercises.Grader
	jobs   *jobs
	course *course
	keys   keymap

	w, h     int
	screen   screen
	home     homeView
	lesson   lessonView
	bench    *bench
	tour     tourView
	clojure  clojureView
	overview overviewView
	progress *progress
	attempts map[string]*attempt

	cluster    clusterview.Cluster // of the folder, nil for the stepper alone
	hasCluster bool
	watching   *clusterWatch // nil while its pane is not seen
	sampling   *clusterWatch // nil while its data is not needed
	pulse      *pulse        // nil while no exercise is open that is done on it

	// live is the run of the prompt of an exercise or project. It is kept until another file's prompt is opened.
	live    *liveRun
	drafts  map[string]string // the unsubmitted inputs of closed prompts, by file
	cursor  *tea.Cursor
	over    *overlay
	palette palette
	filter  *draw.Input // the filter that is being typed, nil for none
	notice  string
	mouse   bool
	theme   *draw.Theme
	profile colorprofile.Profile
	ground  color.Color // of the terminal, nil when it is not known
	runs    int         // how many plays of the stepper, and runs of Main, there were
	faster  int         // by how many steps of paces more than the usual one it plays
	content string
}

func newModel(set settings, j *jobs) *model {
	m := &model{
		set: set, jobs: j, keys: newKeymap(), mouse: !set.noMouse,
		attempts: map[string]*attempt{}, drafts: map[string]string{}, home: newHomeView(),
		w: 80, h: 24, ground: draw.ParseBackground(set.env.get("COLORFGBG")),
	}
	m.theme = draw.NewTheme(m.profile, m.ground)
	return m
}

// Init implements tea.Model.
func (m *model) Init() tea.Cmd {
	m.arrangeLive()
	m.draw()
	if m.shop == nil && m.screen == tourScreen {
		return m.recordTour()
	}
	if m.shop == nil && m.bench.project != nil {
		return m.resaved(m.bench.versions.ran)
	}
	if m.shop == nil && m.bench.real != nil {
		return m.followCluster()
	}
	if m.shop == nil {
		return m.bench.versions.next(m.jobs, m.bench.versions.ran)
	}
	return tea.Batch(m.ready(), m.recordTour())
}

// Update implements tea.Model.
func (m *model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	cmd := m.handle(msg)
	m.arrangeLive()
	cmd = tea.Batch(cmd, m.followCluster(), m.feelCluster(), m.fly(msg), m.followClojure(),
		m.followOverview())
	m.draw()
	return m, cmd
}

// View implements tea.Model.
func (m *model) View() tea.View {
	v := tea.NewView(m.content)
	v.AltScreen = true
	v.WindowTitle = m.windowTitle()
	v.Cursor = m.cursor
	if m.mouse {
		v.MouseMode = tea.MouseModeCellMotion
	}
	return v
}

func (m *model) windowTitle() string {
	switch {
	case m.screen == lessonScreen:
		return m.lesson.lesson.Title + " · ramaworkshop"
	case m.screen == benchScreen:
		return m.bench.title + " · ramaworkshop"
	}
	return "ramaworkshop"
}

func (m *model) handle(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.w, m.h = msg.Width, msg.Height
		if m.course != nil && m.home.filter == "" {
			m.home.unfold(m.course, m.pageBody().h)
		}
	case tea.ColorProfileMsg:
		m.setProfile(msg.Profile)
		return m.askGround()
	case tea.BackgroundColorMsg:
		m.ground = msg.Color
		m.theme = draw.NewTheme(m.profile, m.ground)
	case tea.KeyPressMsg:
		return m.press(msg)
	case tea.PasteMsg:
		if m.scope() == onRepl {
			return m.bench.live.pane.Update(msg)
		}
		if m.scope() == onSample {
			return m.lesson.samples.update(msg)
		}
		if in := m.typing(); in != nil {
			in.Insert(draw.OneLine(msg.Content))
			m.typed()
			return m.searching()
		}
	case tea.MouseWheelMsg:
		return m.wheel(tea.Mouse(msg))
	case tea.MouseClickMsg:
		return m.click(tea.Mouse(msg))
	case noticeMsg:
		m.notice = string(msg)
	case playMsg:
		return m.playOn(msg.seq)
	case tourRunMsg:
		return m.recordedTour(msg)
	case tourNameMsg:
		return m.appendedName(msg)
	case ranMsg:
		m.ranMain(msg)
	case resultsMsg:
		return m.showResults(msg)
	case findingMsg:
		m.recordedFinding(msg)
	case futureMsg:
		return m.showFuture(msg)
	case clusterHereMsg:
		m.foundCluster(msg)
	case sightMsg:
		return m.saw(msg)
	case clusterDetailMsg:
		m.showClusterDetail(msg)
	case pulseMsg:
		return m.felt(msg)
	case resavedMsg:
		return m.resaved(msg)
	case liveMsg:
		return m.followLive(msg.from)
	case reloadMsg:
		m.reloadLive()
	case *prompt.Offer:
		if m.atPrompt() {
			return m.bench.live.pane.Update(msg)
		}
	case searchMsg:
		return m.goOnSearching(msg)
	default:
		return m.handleFolder(msg)
	}
	return nil
}

// handleFolder takes what commands found out about the folder.
func (m *model) handleFolder(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case readyMsg:
		return tea.Batch(m.warm(), m.watch(), m.watchSharing(), m.openAtStart())
	case watchMsg:
		if msg.err != nil {
			m.notice = "Cannot watch for file changes (" + msg.err.Error() + "). Press c after each save."
			return nil
		}
		m.set.saved = msg.saved
		return m.nextSave(msg.saved)
	case savedMsg:
		if msg.Start && (m.bench == nil || m.bench.exercise != msg.Exercise) {
			return m.nextSave(m.set.saved) // it begins; it is graded when it is opened
		}
		if msg.Err != nil {
			return tea.Batch(m.opened(fileMsg{msg.Exercise, nil, msg.Err, "", msg.At}), m.nextSave(m.set.saved))
		}
		a := m.attempt(msg.Exercise)
		if a.saved(msg.Beside); a.outdated(msg.Text, msg.At) {
			return tea.Batch(m.readFile(msg.Exercise, ""), m.reloadLiveSoon(), m.nextSave(m.set.saved))
		}
		return tea.Batch(m.saved(msg.Exercise, msg.Text), m.reloadLiveSoon(), m.nextSave(m.set.saved))
	case editedMsg:
		return m.edited(msg)
	case fileMsg:
		return m.opened(msg)
	case gradedMsg:
		m.graded(msg)
		m.reloadLive()
		if a := m.attempt(msg.exercise); a.stale && !a.grading {
			return m.gradeAgain(msg.exercise)
		}
		return m.measure(msg.exercise)
	case costMsg:
		m.measured(msg)
	case costEventMsg:
		m.showCostEvent(msg)
	case secondMsg:
		if a := m.attempt(msg.exercise); a.grading && a.seq == msg.seq {
			a.seconds++
			return m.nextSecond(msg.exercise, msg.seq)
		}
	case faultSearchMsg:
		if a := m.attempt(msg.exercise); a.grading && a.seq == msg.seq {
			a.search = msg.text
			return m.nextReport(msg)
		}
	case changedMsg:
		return m.changed(msg)
	case overviewMsg:
		m.overview.receive(msg)
	case translatedMsg:
		msg.apply()
	case solutionMsg:
		m.showSolution(msg)
	}
	return nil
}

// press does what a key means where the learner is.
func (m *model) press(key tea.KeyPressMsg) tea.Cmd {
	name := key.String()
	a := m.keys.find(name, m.scope())
	if a == nil && m.scope() == onRepl {
		m.notice = ""
		return m.bench.live.pane.Update(key)
	}
	if a == nil && m.scope() == onSample {
		return m.lesson.samples.update(key)
	}
	if a == nil {
		if in := m.typing(); in != nil && in.HandleKey(key) {
			m.typed()
		} else if hasNonLatinLetter(name) {
			m.notice = layoutHint
		}
		return m.searching()
	}
	return m.do(a)
}

// do does an action, or says why it cannot be done.
func (m *model) do(a *action) tea.Cmd {
	m.notice = ""
	if why := a.reason(m); why != "" {
		m.notice = why
		return nil
	}
	return a.do(m)
}

// scope says which keys mean something now.
func (m *model) scope() scope {
	switch {
	case m.tooSmall():
		return onSmall
	case m.filter != nil && m.over == nil && m.screen == lessonScreen:
		return onFilter | onMarking
	case m.filter != nil:
		return onFilter
	case m.over != nil:
		return m.over.scope()
	case m.palette.open:
		return onPalette
	case m.screen == tourScreen && m.tour.step().AsksName:
		return onTourName
	case m.screen == tourScreen:
		return onTour
	case m.atPrompt():
		return onRepl
	case m.screen == lessonScreen && m.lesson.samples.editing:
		return onSample
	case m.screen == lessonScreen && m.lesson.words.Word != "":
		return onMarked | onScreen
	case m.screen == lessonScreen:
		return onLesson | onScreen
	case m.screen == benchScreen && m.bench.predict != nil:
		return onPredict
	case m.screen == benchScreen:
		return m.bench.scope() | onScreen
	}
	return onHome | onScreen
}

func (m *model) tooSmall() bool { return m.w < minWidth || m.h < minHeight }

// typing is the text that keys go into, nil for none.
func (m *model) typing() *draw.Input {
	switch {
	case m.tooSmall():
		return nil
	case m.filter != nil:
		return m.filter
	case m.over != nil:
		return nil
	case m.palette.open:
		return &m.palette.input
	case m.scope() == onTourName:
		return m.tour.name
	case m.scope() == onPredict:
		return &m.bench.answer
	}
	return nil
}

// typed follows a text that changed.
func (m *model) typed() {
	switch {
	case m.over != nil && m.filter != nil:
		m.over.find(m.filter.String())
	case m.palette.open:
		m.palette.cursor = 0
	case m.screen == homeScreen:
		m.home.setFilter(m.course, m.filter.String())
		m.home.bound(m)
	case m.screen == lessonScreen:
		m.lesson.look(m.filter.String(), m.pageBody())
	case m.predicting():
		m.notice = ""
	case m.filter != nil:
		m.bench.Journal.Filter = m.filter.String()
	}
}

// attempt returns the grading of an exercise, a fresh one at first.
func (m *model) attempt(e *exercises.Exercise) *attempt {
	a := m.attempts[e.ID]
	if a == nil {
		a = &attempt{}
		m.attempts[e.ID] = a
	}
	return a
}

func (m *model) draw() {
	m.content = m.theme.Apply(strings.Join(m.render(), "\n"))
	if m.set.onFrame != nil {
		m.set.onFrame(ansi.Strip(m.content))
	}
}

// askGround asks the terminal for its ground. Its answer comes when it comes, or never.
func (m *model) askGround() tea.Cmd {
	if m.profile <= colorprofile.ASCII || m.set.env.get("TERM") == "linux" { // the console would print the question
		return nil
	}
	return tea.RequestBackgroundColor
}
