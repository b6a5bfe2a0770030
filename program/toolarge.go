package program

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/bytesize"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// largeFile is the size in bytes at which a source file counts as large. The literals of such a file, for example a
// million numbers, can exhaust the memory limit by themselves.
const largeFile = 1 << 20

// whileLoading corrects the message for a program that ran out of time or memory while it was being loaded. The default
// message suggests looking for a loop. If no statement has run yet or the source file is large, the new message blames
// the file's size.
func whileLoading(o sandbox.Outcome, name string, size int, limit time.Duration) sandbox.Outcome {
	if o.Pos != "" && size < largeFile {
		return o
	}
	what := ""
	switch o.Kind {
	case sandbox.Memory:
		what = fmt.Sprintf("more than %d MB of memory", memoryMB)
	case sandbox.Deadline:
		what = fmt.Sprintf("longer than %v", limit)
	default:
		return o
	}
	o.Pos = ""
	o.Message = fmt.Sprintf(`%s is too large to interpret: loading %s of source code takes %s; pass --native to "run" `+
		`or "check" to compile the program instead. If the code contains a lot of data, you can also generate that data `+
		"in a loop at run time", name, bytesize.Format(size), what)
	return o
}
