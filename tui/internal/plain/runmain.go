package plain

import (
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
)

// runMain runs the Main of the file. What happens in it can be gone through.
func (p *workshopMode) runMain([]string) error {
	e := p.exercise()
	switch {
	case e == nil:
		return nil
	case !p.hasMain():
		p.say(`This file has no Main to run. Type "check" to grade the file, or add a %s.`, subject.MainSignature)
		return nil
	case p.RunMain == nil:
		p.say("Main cannot be run from here. In a shell, run: ramaworkshop run %s", p.Folder.File(e))
		return nil
	}
	if p.ran(p.RunMain) {
		return p.output(nil)
	}
	return nil
}

// savedFiles reads the files of the open exercise, starting with main.go.
func (p *workshopMode) savedFiles() ([]exercises.File, error) {
	text, err := p.Folder.Read(p.opened.Exercise)
	if err != nil {
		return nil, err
	}
	beside, err := p.Folder.Beside(p.opened.Exercise)
	return append([]exercises.File{{Name: verdictview.FileName, Text: text}}, beside...), err
}

// hasMain reports whether the file of the open exercise, as it is now, has a Main. One that cannot be read may have:
// running it says why it cannot.
func (p *workshopMode) hasMain() bool {
	files, err := p.savedFiles()
	return err != nil || exercises.HasMain(files[0].Text, files[1:])
}

// ran runs the Main of the open exercise with run, and reports whether that could be done.
func (p *workshopMode) ran(run subject.Runner) bool {
	p.say("Main is running.")
	ran, err := p.subject.Run(p.ctx, run)
	if err != nil {
		p.say("Could not run Main: %v", err)
		return false
	}
	p.subject.Store(ran)
	p.useRecorded()
	return true
}

// predictMain predicts the output of the open exercise's Main, or else that of the run that is gone through.
func (p *workshopMode) predictMain([]string) error {
	if p.opened != nil && p.StepMain != nil && p.hasMain() && !p.ran(p.StepMain) {
		return nil
	}
	return p.startPredict(nil)
}

// savedInClojure prints the learner's file in Clojure.
func (p *workshopMode) savedInClojure([]string) error {
	if p.exercise() == nil {
		return nil
	}
	if files, err := p.savedFiles(); err != nil {
		p.say("%v", err)
	} else {
		p.sayInClojure(files)
	}
	return nil
}
