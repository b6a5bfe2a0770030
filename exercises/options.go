package exercises

import (
	"context"
	"time"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Options of grading a file.
type Options struct {
	// Seeds are the seeds to run with; none means 1.
	Seeds []uint64
	// Folder is the learner's folder, for exercises that are done on its cluster.
	Folder string
	// Chapters has the lessons that findings link to.
	Chapters []*lessons.Chapter
	// Beside are the other files of the learner's package.
	Beside []File
	// Native grades with the Go compiler instead of the interpreter.
	Native bool
	// Timeout bounds the whole run; 0 means DefaultTimeout. Time spent waiting for a CPU does not count.
	Timeout time.Duration
	// Progress, if not nil, receives a line of text several times a second while a long fault search runs. It is called
	// on the goroutine that called Grade.
	Progress func(text string)
}

// DefaultTimeout is how long grading a file may take.
const DefaultTimeout = 10 * time.Second

// Grader grades files. The error is for what is wrong with the machine; what is wrong with the
// file, or with the exercise, is in the verdict. A cancelled context ends it at once.
type Grader interface {
	Grade(ctx context.Context, e *Exercise, file []byte, o Options) (*Verdict, error)
	// Warm gets ready for the next file, and after each for the one after it. Nobody needs to
	// call it; verdicts come sooner.
	Warm() error
}
