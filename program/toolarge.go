package program

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/bytesize"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// largeFile is the size in bytes at which a source file counts as large. Merely loading such a file can exceed the
// memory limit, for example if it lists a million numbers.
const largeFile = 1 << 20

// whileLoading improves the error message for a program that ran out of time or memory. If the program had not yet
// started (o.Pos is empty), or if its file is large, the new message blames the size of the file.
func whileLoading(o sandbox.Outcome, name string, size int, limit time.Duration) sandbox.Outcome {
	if o.Pos != "" && size < largeFile {
		return o
	}
	cost := ""
	switch o.Kind {
	case sandbox.Memory:
		cost = fmt.Sprintf("more than %d MB of memory", memoryMB)
	case sandbox.Deadline:
		cost = fmt.Sprintf("longer than %v", limit)
	default:
		return o
	}
	o.Pos = ""
	o.Message = fmt.Sprintf(`%s is too large to interpret: loading %s of source code takes %s; pass --native to "run" `+
		`or "check" to compile the program instead. If the code contains a lot of data, you can also generate that data `+
		"in a loop at run time", name, bytesize.Format(size), cost)
	return o
}
