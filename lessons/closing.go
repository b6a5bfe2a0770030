package lessons

import (
	"embed"
	"fmt"
	"sync"
)

// The lessons of this folder belong to no chapter. They are the texts of two screens at the end of a course.
//
//go:embed closing
var closingFiles embed.FS

var closing = sync.OnceValue(func() []*Chapter {
	chapters, err := Load(closingFiles)
	if err != nil {
		panic(fmt.Sprintf("lessons: the embedded closing texts are invalid: %v", err))
	}
	return chapters
})

// Finale returns the text of the finale, a guided failover of the learner's app. See [Route.FinaleChapter].
func Finale() *Lesson { return Find(closing(), "finale") }

// MissedQuestions returns the text that introduces all questions that a learner has yet to answer correctly.
func MissedQuestions() *Lesson { return Find(closing(), "missed-questions") }
