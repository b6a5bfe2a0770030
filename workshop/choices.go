package workshop

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
)

// choicesFile holds a LessonRecord for each lesson ID. It is not part of the progress, so it is never shared with a
// class and has no effect on a pass.
const choicesFile = "choices.json"

// LessonRecord is what a learner has done in a lesson.
type LessonRecord struct {
	// Read is set once the learner has seen the end of the lesson.
	Read bool `json:"read,omitempty"`
	// Choices has the latest choice for each question ID.
	Choices map[string]Choice `json:"choices,omitempty"`
}

// Choice is a learner's answer to a question.
type Choice struct {
	// Digest identifies the version of the question that was answered.
	Digest string `json:"digest"`
	Index  int    `json:"index"`
	// Repeat is set if the learner has missed the question, and has not answered it a second time.
	Repeat bool `json:"repeat,omitempty"`
}

// LessonRecords returns the records by lesson ID. A damaged file counts as empty, so its questions are asked again.
func (f *Folder) LessonRecords() (map[string]LessonRecord, error) {
	b, err := f.Kept(choicesFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot read your earlier choices: %w", err)
	}
	var records map[string]LessonRecord
	if json.Unmarshal(b, &records) != nil || records == nil {
		return map[string]LessonRecord{}, nil
	}
	return records, nil
}

// UpdateLessonRecord changes the stored record of one lesson, and keeps the others as another process may have left
// them.
func (f *Folder) UpdateLessonRecord(lesson string, change func(r *LessonRecord)) error {
	records, err := f.LessonRecords()
	if err != nil {
		return err
	}
	r := records[lesson]
	if r.Choices == nil {
		r.Choices = map[string]Choice{}
	}
	change(&r)
	records[lesson] = r
	b, _ := json.MarshalIndent(records, "", "\t") // these types cannot fail to encode
	if err := f.Keep(choicesFile, append(b, '\n')); err != nil {
		return fmt.Errorf("cannot save your choice: %w", err)
	}
	return nil
}
