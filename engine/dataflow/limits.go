package dataflow

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// maxNested is the maximum nesting depth of expressions and statements. It is far above what real programs need, but
// low enough that recursive traversals do not overflow the stack.
const maxNested = 10_000

// maxStack is the maximum stack size of an event in bytes, as estimated by stackCost. The limit must stay below 512 MB,
// because the Go runtime kills the process if a stack grows beyond that size.
const maxStack = 400 << 20

// ErrDepth is the error for an event whose calls are nested too deeply.
var ErrDepth = errcode.TooDeep.Errorf("calls are nested too deeply (the stack exceeds %d MB): check for infinite "+
	"recursion", maxStack>>20)

// maxTurns is the maximum total number of loop iterations in one event. Without a limit, an infinite loop would block
// its task thread forever.
const maxTurns = 200_000_000

// ErrEndless is the error for an event that exceeds maxTurns loop iterations.
var ErrEndless = fmt.Errorf("the loop ran %d iterations in one event: check for an infinite loop", maxTurns)
