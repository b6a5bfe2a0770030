package runenv

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// maxWarnings is the maximum number of warnings to keep. A user is unlikely to read more.
const maxWarnings = 20

// missingKey identifies a lookup of a key that the record's type does not have.
type missingKey struct {
	at, key string
	of      *value.RecordType
}

var warned struct {
	sync.Mutex
	list  []dataflow.Mistake
	lacks []missingKey
	// full is set when the list has maxWarnings entries. It is atomic so that record lookups, which are frequent, can
	// check it without the lock.
	full atomic.Bool
	// collected is set by CollectWarnings. It means that this process will call Warnings and display the result.
	collected atomic.Bool
}

func init() { dataflow.Warn, value.Lacks, value.Warn = warn, warnMissingKey, warnOfLoss }

// warnOfLoss reports a warning about dropped data. If this process collects warnings (see CollectWarnings), the warning
// is saved for later display. Other processes, such as workers, print it to standard error.
func warnOfLoss(text string) {
	if warned.collected.Load() {
		warn(dataflow.Mistake{Text: text})
		return
	}
	fmt.Fprintln(os.Stderr, "warning:", text)
}

// CollectWarnings makes the process record all warnings, including those that go to standard error by default. The
// caller is responsible for displaying the result of Warnings.
func CollectWarnings() { warned.collected.Store(true) }

func warn(m dataflow.Mistake) {
	if warned.full.Load() {
		return
	}
	warned.Lock()
	defer warned.Unlock()
	keep(m)
}

func keep(m dataflow.Mistake) {
	if !slices.Contains(warned.list, m) {
		warned.list = append(warned.list, m)
		warned.full.Store(len(warned.list) == maxWarnings)
	}
}

func warnMissingKey(at string, t *value.RecordType, key string) {
	if warned.full.Load() {
		return
	}
	warned.Lock()
	defer warned.Unlock()
	l := missingKey{at, key, t}
	if slices.Contains(warned.lacks, l) {
		return
	}
	warned.lacks = append(warned.lacks, l)
	text := fmt.Sprintf("the record is %s, which has no key %q, so the result is nil", t.One(), key)
	if like := near.Name(key, t.Fields); like != "" {
		text += fmt.Sprintf("; did you mean %q?", like)
	} else {
		text += fmt.Sprintf("; its keys are %q", t.Fields)
	}
	keep(dataflow.Mistake{At: at, Text: text})
}

// Warnings returns the suspected mistakes found in the programs that this process has run, without duplicates.
func Warnings() []dataflow.Mistake {
	warned.Lock()
	defer warned.Unlock()
	return slices.Clone(warned.list)
}

// ForgetWarnings clears the warnings of the previous program that ran in this process. It also calls CollectWarnings.
func ForgetWarnings() {
	CollectWarnings()
	value.ForgetWarnings()
	warned.Lock()
	defer warned.Unlock()
	warned.list, warned.lacks = nil, nil
	warned.full.Store(false)
}
