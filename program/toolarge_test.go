package program

import (
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// TestWhileLoading checks the message for a program that exceeds a limit before any statement has run. The usual advice
// to look for an infinite loop would be wrong, and must not appear.
func TestWhileLoading(t *testing.T) {
	const loop = "look for an infinite loop"
	for _, c := range []struct {
		kind sandbox.Kind
		pos  string
		size int
		want string
	}{
		{sandbox.Memory, "", 3 << 20, "main.go is too large to interpret: loading 3 MB of source code takes more than 512 MB of memory"},
		{sandbox.Memory, "main.go:7:1", 3 << 20, "main.go is too large"},
		{sandbox.Memory, "main.go:7:1", 3 << 10, loop},
		{sandbox.Deadline, "", 3 << 20, "main.go is too large to interpret: loading 3 MB of source code takes longer than 1m0s"},
		{sandbox.Crash, "", 3 << 20, loop},
	} {
		o := whileLoading(sandbox.Outcome{Kind: c.kind, Pos: c.pos, Message: loop}, "main.go", c.size, time.Minute)
		if !strings.HasPrefix(o.Message, c.want) {
			t.Errorf("%+v: %s", c, o.Message)
		}
	}
}
