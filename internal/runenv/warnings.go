package runenv

import (
	"fmt"
	"io"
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
	at, key    string
	recordType *value.RecordType
}

var warnings struct {
	sync.Mutex
	list        []dataflow.Mistake
	missingKeys []missingKey
	examined    sync.Map // see firstAt
	// full is set when list has maxWarnings entries. It is atomic so that a hot path can read it without the lock.
	full atomic.Bool
	// collecting is set by CollectWarnings. It means that this process will call Warnings and display the result.
	collecting atomic.Bool
}

func init() { dataflow.Warn, value.Lacks, value.Warn = warn, warnMissingKey, warnOfLoss }

// warnOfLoss reports a warning about dropped data. If this process collects warnings (see CollectWarnings), the warning
// is saved for later display. Other processes, such as workers, print it to standard error.
func warnOfLoss(text string) {
	if warnings.collecting.Load() {
		warn(dataflow.Mistake{Text: text})
		return
	}
	fmt.Fprintln(os.Stderr, "warning:", text)
}

// CollectWarnings makes the process save all warnings instead of printing any to standard error. The caller must fetch
// them with [Warnings] and display them.
func CollectWarnings() { warnings.collecting.Store(true) }

func warn(m dataflow.Mistake) {
	if warnings.full.Load() {
		return
	}
	warnings.Lock()
	defer warnings.Unlock()
	addWarningLocked(m)
}

func addWarningLocked(m dataflow.Mistake) {
	if !slices.Contains(warnings.list, m) {
		warnings.list = append(warnings.list, m)
		warnings.full.Store(len(warnings.list) == maxWarnings)
	}
}

func warnMissingKey(at string, t *value.RecordType, key string) {
	if warnings.full.Load() {
		return
	}
	warnings.Lock()
	defer warnings.Unlock()
	l := missingKey{at, key, t}
	if slices.Contains(warnings.missingKeys, l) {
		return
	}
	warnings.missingKeys = append(warnings.missingKeys, l)
	text := fmt.Sprintf("the record is %s, which has no key %q, so the result is nil", t.One(), key)
	if like := near.Name(key, t.Fields); like != "" {
		text += fmt.Sprintf("; did you mean %q?", like)
	} else {
		text += fmt.Sprintf("; its keys are %q", t.Fields)
	}
	addWarningLocked(dataflow.Mistake{At: at, Text: text})
}

// firstAt reports whether this is the first call for a position, so that a loop causes only one warning.
func firstAt(at string) bool {
	_, seen := warnings.examined.LoadOrStore(at, true)
	return !seen
}

// WarnOfDiscarded warns that a program has discarded the error of a client call.
func WarnOfDiscarded(at, call string, err error) {
	if firstAt(at) {
		warn(dataflow.Mistake{At: at, Text: fmt.Sprintf("%s failed, and the program discards the error: %v", call, err)})
	}
}

// WarnOfConversion warns that a call, such as SelectInto, has succeeded with a doubtful result in dst.
func WarnOfConversion(call string, dst any, action string, cause error) {
	if at := Where(); firstAt(fmt.Sprintf("%s %T %s", at, dst, action)) {
		warn(dataflow.Mistake{At: at, Text: fmt.Sprintf("%s %s: %v", call, action, cause)})
	}
}

// Warnings returns what every command shows: the ProbableMistakes, followed by the differences from Rama.
func Warnings() []dataflow.Mistake { return append(ProbableMistakes(), Differences()...) }

// ProbableMistakes returns the suspected mistakes in the programs that this process has run, without duplicates.
func ProbableMistakes() []dataflow.Mistake {
	warnings.Lock()
	defer warnings.Unlock()
	return slices.Clone(warnings.list)
}

// PrintWarnings prints the Warnings other than those in except, one per line.
func PrintWarnings(w io.Writer, except []dataflow.Mistake) {
	for _, m := range Warnings() {
		if !slices.Contains(except, m) {
			m.Text = "warning: " + m.Text
			fmt.Fprintln(w, value.Escape(m.String()))
		}
	}
}

// ForgetWarnings clears the warnings of the previous program that ran in this process, and starts collecting new ones
// (see CollectWarnings).
func ForgetWarnings() {
	CollectWarnings()
	value.ForgetWarnings()
	forgetDefinitions()
	warnings.Lock()
	defer warnings.Unlock()
	warnings.list, warnings.missingKeys = nil, nil
	warnings.examined.Clear()
	warnings.full.Store(false)
}
