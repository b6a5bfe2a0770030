package tui

import (
	"fmt"
	"io"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tour"
)

func TestTourScreens(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24)
	before, _ := h.workshop.Folder.Progress()
	for _, size := range [][2]int{{80, 24}, {120, 36}, {minWidth, minHeight}, {80, 50}, {200, 20}} {
		h.send(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
		h.press("T")
		var screens strings.Builder
		for _, s := range tour.Steps {
			for h.workshop.tour.tour.Recorded().Playing != 0 {
				h.send(playMsg{h.workshop.tour.tour.Recorded().Playing})
				h.fits()
			}
			if s.Backward {
				h.has(`"kim"`).press("left", "left", "left").has("HashPartition *b")
			}
			h.has(s.Title, s.Next, "esc skip").fits()
			for line := range strings.Lines(h.text()) {
				fmt.Fprintln(&screens, strings.TrimRight(line, " \n"))
			}
			h.press("enter")
		}
		if h.has("exercises passed"); size[1] == 24 || size[1] == 36 {
			compareGolden(t, fmt.Sprintf("tour-%dx%d", size[0], size[1]), screens.String())
		}
	}
	if after, err := h.workshop.Folder.Progress(); err != nil || !reflect.DeepEqual(before, after) || h.workshop.Folder.Place() != "" {
		t.Errorf("the tour changed the progress: %+v, %v", after, err)
	}
}

// TestKeysKeepTheirColors checks that a key has one colour on all screens of the tour, although the fix changes the
// order in which the keys first appear.
func TestKeysKeepTheirColors(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	h := newHarness(t, 80, 24).press("T")
	colors := map[string]string{}
	for _, s := range tour.Steps {
		for _, key := range []string{"ada", "bob", "eve", "kim"} {
			if h.workshop.tour.tour.Recorded().Travel.IsEmpty() || s.OwnRun && key != "ada" {
				continue
			}
			got := h.workshop.tour.tour.Recorded().Travel.Keys.Format(key)
			if want, ok := colors[key]; ok && got != want || !strings.Contains(got, "\x1b[") {
				t.Errorf("%s: got %q, want %q", s.Title, got, want)
			}
			colors[key] = got
		}
		h.press("enter")
	}
}

func TestFirstStartOffersTour(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, func(o *Options) { o.OfferTour = true })
	d.sees("Rama in five minutes").press("esc").sees("Welcome! Your files are in")
	start(t, 80, 24, func(o *Options) { o.OfferTour, o.Folder.Created = true, false }).sees("Press T for")
	start(t, 80, 24, func(o *Options) {
		o.OfferTour, o.Folder.Created = true, false
		if err := o.Folder.SetRoute("half-day"); err != nil {
			t.Fatal(err)
		}
	}).sees("Rama in five minutes")
}

func TestTourReportsFailure(t *testing.T) {
	h := newHarness(t, 80, 24)
	for _, name := range []string{"TMPDIR", "TMP"} {
		t.Setenv(name, filepath.Join(h.workshop.Folder.Dir, "missing"))
	}
	h.press("T").has("exercises passed", "The tour stopped: cannot run")
}

func TestPlainTour(t *testing.T) {
	t.Parallel()
	run := func(in io.Reader, out io.Writer) error {
		return Tour(t.Context(), Options{In: in, Out: out, Plain: true})
	}
	enter := func(n int) []string { return make([]string, n) }
	compareGolden(t, "plain-tour",
		typing(t, run, slices.Concat([]string{"back", "", "Zoë"}, enter(4), []string{"back", "back", "back"}, enter(4))...))
	if got := typing(t, run, "q"); strings.Contains(got, "2 of") {
		t.Errorf("q did not skip the tour:\n%s", got)
	}
}

// TestTourAppendsName checks that a typed name is data, even if it consists of the tour's keys or looks like code.
func TestTourAppendsName(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).press("T", "enter")
	for _, name := range []string{"Tqpn", `a"}); x`, "*a"} {
		h.send(tea.KeyPressMsg{Code: rune(name[0]), Text: name[:1]}, tea.PasteMsg{Content: name[1:]})
		h.press("enter")
		for h.workshop.tour.tour.Recorded().Playing != 0 {
			h.send(playMsg{h.workshop.tour.tour.Recorded().Playing})
		}
		h.has(strconv.Quote(name)+":", fmt.Sprintf("task %d,", value.TaskOf(name, 4))).press("p")
	}
}
