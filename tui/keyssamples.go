package tui

import (
	"cmp"

	tea "charm.land/bubbletea/v2"
)

func (m *model) sampleReason() string {
	if len(m.lesson.lesson.Samples) == 0 {
		return "This lesson has no sample to run."
	}
	return m.promptReason()
}

// sampleKeys returns the actions on the samples of a lesson.
func sampleKeys() []*action {
	const in = onLesson | onMarked | onSampleRun
	choose := func(id, short, key string, d int) *action {
		return &action{
			id: "sample." + id, keys: []string{key}, in: onLesson | onMarked, short: short, rank: 3,
			long: "select the " + id + " sample", why: (*model).sampleReason,
			do: func(m *model) tea.Cmd {
				if m.lesson.alone {
					m.closeSample()
				}
				s := &m.lesson.samples
				s.selected = max(0, min(s.selected+d, len(s.lesson.Samples)-1))
				m.revealSample()
				return nil
			},
		}
	}
	restore := func(id, key, long, notice string, restored bool) *action {
		return &action{
			id: "sample." + id, keys: []string{key}, in: in, long: long,
			why: func(m *model) string {
				if why := m.sampleReason(); why != "" {
					return why
				}
				return m.lesson.samples.restoreReason(restored)
			},
			do: func(m *model) tea.Cmd {
				m.notice = cmp.Or(errorNotice(m.lesson.samples.setRestored(restored)), notice)
				if m.runsSelected() {
					return m.rerunSample()
				}
				return nil
			},
		}
	}
	return append([]*action{
		{
			id: "sample.run", keys: []string{"x"}, in: in, short: "run", rank: 2,
			long: "run the selected sample from the start", why: (*model).sampleReason, do: (*model).runSample,
		},
		{
			id: "sample.edit", keys: []string{"e"}, in: in, short: "edit", rank: 2,
			long: "edit the selected sample in place", why: (*model).sampleReason,
			do: func(m *model) tea.Cmd {
				if m.bench != nil {
					m.closePrompt()
				}
				m.lesson.samples.startEditing(m.pageBody().w)
				m.arrangeLive()
				m.revealSample()
				return nil
			},
		},
		choose("next", "next sample", "]", 1), choose("previous", "", "[", -1),
		restore("restore", "R", "restore the course's version of the sample",
			"Restored the sample. Press u to get your version back.", true),
		restore("undo", "u", "return to your version of a restored sample", "Your version of the sample is back.", false),
	}, sampleEditorKeys()...)
}

func sampleEditorKeys() []*action {
	finish := func(m *model) {
		s := &m.lesson.samples
		s.editing, m.notice = false, errorNotice(s.setCode(s.editor.Value()))
	}
	return []*action{
		{
			id: "sample.submit", keys: []string{"enter"}, in: onSample, short: "run", rank: 1,
			long: "while editing: save the sample and run it",
			do:   func(m *model) tea.Cmd { finish(m); return m.rerunSample() },
		},
		{
			id: "sample.line", keys: []string{"ctrl+j", "alt+enter"}, in: onSample, short: "new line", rank: 2,
			long: "while editing: start a new line",
			do:   func(m *model) tea.Cmd { m.lesson.samples.editor.NewLine(); return nil },
		},
		{
			id: "sample.cut", keys: []string{"ctrl+k"}, in: onSample, short: "delete rest of line", rank: 3,
			long: "while editing: delete the rest of the line",
			do:   func(m *model) tea.Cmd { return m.lesson.samples.update(tea.KeyPressMsg{Code: 'k', Mod: tea.ModCtrl}) },
		},
		{
			id: "sample.close", keys: []string{"esc", "ctrl+c", "ctrl+d"}, in: onSample, short: "stop editing", rank: 4,
			long: "while editing: save the sample without running it",
			do:   func(m *model) tea.Cmd { finish(m); return nil },
		},
	}
}
