package tui

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// largeRun returns a journal of 100,000 entries on 5,000 tasks. Each record hops to its user's task
// and is counted there. Some records are a megabyte in size.
func largeRun() []*journal.Entry {
	const tasks, entries = 5_000, 100_000
	large := strings.Repeat("large ", 1<<20/6)
	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: tasks, Partition: 8, Vals: []any{"*clicks", "$$counts"}})
	counts := map[int]int64{}
	offsets := map[int]int64{}
	id := int64(1)
	add := func(e journal.Entry) int64 {
		e.Module, e.Topology = "M", "core"
		r.Add(e)
		id++
		return id
	}
	for i := 0; id < entries; i++ {
		user := i * i % 7919
		from, to := i*31%tasks, value.TaskOf(fmt.Sprint("user ", user), tasks)
		text := any("/page")
		if i%1000 == 0 {
			text = large + fmt.Sprint(i)
		}
		key := any(fmt.Sprint("user ", user))
		append := add(journal.Entry{
			Kind: journal.Append, Task: from, To: from, Partition: from, Object: "*clicks", Offset: offsets[from], Why: "Random",
			New: value.MapOf("user", key, "page", text),
		})
		offsets[from]++
		event := add(journal.Entry{Kind: journal.Event, Task: from, Cause: append, At: "main.go:3:3"})
		hop := add(journal.Entry{
			Kind: journal.Hop, Task: from, To: to, Event: event, Why: "HashPartition", Key: key, At: "main.go:4:3",
			Names: []string{"*user", "*page"}, Vals: []any{key, text},
		})
		targetEvent := add(journal.Entry{Kind: journal.Event, Task: to, Cause: hop, At: "main.go:4:3"})
		add(journal.Entry{
			Kind: journal.Write, Task: to, Event: targetEvent, Object: "$$counts", Path: []any{key},
			Old: counts[user], New: counts[user] + 1, At: "main.go:5:3",
		})
		counts[user]++
		add(journal.Entry{Kind: journal.Commit, Task: to, Names: []string{"$$counts"}})
		add(journal.Entry{Kind: journal.Ack, Task: from, Partition: from, Object: "*clicks", Offset: offsets[from] - 1})
	}
	return r.Entries()
}

// BenchmarkKeyToFrame measures the time from a key press until the screen is rendered, with a large journal loaded. It
// also reports the 99th percentile. The target is 16 ms.
func BenchmarkKeyToFrame(b *testing.B) {
	es := largeRun()
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		for _, c := range []struct {
			name string
			msgs func(s *recordingScreen) tea.Msg
		}{
			{"on", func(*recordingScreen) tea.Msg { return keyPress("right") }},
			{"back", func(*recordingScreen) tea.Msg { return keyPress("left") }},
			{"play", func(s *recordingScreen) tea.Msg { return playMsg{s.Playing} }},
			{"fly", func(s *recordingScreen) tea.Msg { return flyMsg{s.Partitions.Animation.Seq} }},
		} {
			b.Run(fmt.Sprintf("%s-%dx%d", c.name, size[0], size[1]), func(b *testing.B) {
				set := newSettings([]string{"HOME=/", "TERM=xterm-256color"}, "", false, true)
				set.later = func(time.Duration, func(time.Time) tea.Msg) tea.Cmd { return nil }
				m := newModel(set, &jobs{ctx: b.Context()})
				s := newRecordingScreen(m.window, subject.NewRecording("", "", nil, nil, nil))
				m.open(s)
				m.Update(tea.ColorProfileMsg{Profile: colorprofile.TrueColor})
				m.Update(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
				s.Load(stepper.NewTravel(es), stepper.NewSourceFile("main.go", "package main\n\n\n"), "")
				s.GoTo(len(es) / 2)
				if c.name == "play" {
					m.Update(keyPress("r"))
				}
				m.Update(nil)
				var took []time.Duration
				for b.Loop() {
					if c.name == "fly" && !s.Partitions.Animation.Running() {
						m.Update(keyPress("}"))
					}
					began := time.Now()
					m.Update(c.msgs(s))
					took = append(took, time.Since(began))
				}
				slices.Sort(took)
				b.ReportMetric(float64(took[len(took)*99/100].Microseconds())/1000, "ms-p99")
			})
		}
	}
}

// BenchmarkFirstFrame measures the time from the start of the workshop to its first frame. It fails if even the fastest
// start takes more than 100 ms.
func BenchmarkFirstFrame(b *testing.B) {
	var took []time.Duration
	for b.Loop() {
		d := start(b, 80, 24, nil).sees("Overview")
		if err := d.press("q").wait(); err != nil {
			b.Fatal(err)
		}
		took = append(took, d.first.Sub(d.began))
	}
	slices.Sort(took)
	b.ReportMetric(float64(took[len(took)/2].Microseconds())/1000, "ms-median")
	if took[0] > 100*time.Millisecond {
		b.Errorf("the fastest first frame took %v", took[0])
	}
}
