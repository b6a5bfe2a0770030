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

// maxWarnings is how many warnings are kept: nobody reads more.
const maxWarnings = 20

// lack is a key that a program asks records for whose type cannot have it.
type lack struct {
	at, key string
	of      *value.RecordType
}

var warned struct {
	sync.Mutex
	list  []dataflow.Mistake
	lacks []lack
	// full says that nothing more is kept: records are asked often.
	full atomic.Bool
	// collected reports whether the process shows the result of Warnings to the user.
	collected atomic.Bool
}

func init() { dataflow.Warn, value.Lacks, value.Warn = warn, lacks, warnOfLoss }

// warnOfLoss reports that data is dropped. In a process that does not collect warnings, such as a worker or a program
// that uses rama as a library, it writes to standard error.
func warnOfLoss(text string) {
	if warned.collected.Load() {
		warn(dataflow.Mistake{Text: text})
		return
	}
	fmt.Fprintln(os.Stderr, "warning:", text)
}

// CollectWarnings declares that the caller shows the result of Warnings to the user.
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

func lacks(at string, t *value.RecordType, key string) {
	if warned.full.Load() {
		return
	}
	warned.Lock()
	defer warned.Unlock()
	l := lack{at, key, t}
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

// Warnings are what looked like slips in the programs of this process: what was defined and run need not be wrong
// for that. Each is there once.
func Warnings() []dataflow.Mistake {
	warned.Lock()
	defer warned.Unlock()
	return slices.Clone(warned.list)
}

// ForgetWarnings is for who runs several programs in one process. It implies CollectWarnings.
func ForgetWarnings() {
	CollectWarnings()
	value.ForgetWarnings()
	warned.Lock()
	defer warned.Unlock()
	warned.list, warned.lacks = nil, nil
	warned.full.Store(false)
}
