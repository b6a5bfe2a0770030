package program

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// largeFile is from how many bytes on a file can take a program's whole memory by what is written in it: a
// list of a million numbers does.
const largeFile = 1 << 20

// whileLoading says what became of a program that ended before its package variables had their values. Where
// none of its statements ran, or where the file is large, it is no loop that took the memory or the time.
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
		"in a loop at run time", name, bytesText(size), what)
	return o
}

func bytesText(n int) string {
	if n < 1<<20 {
		return fmt.Sprintf("%d kB", (n+999)/1000)
	}
	return fmt.Sprintf("%.1f MB", float64(n)/(1<<20))
}
