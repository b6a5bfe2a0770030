package dataflow

import "fmt"

// maxNested is how many expressions and statements may stand inside of each other: far more than anybody
// writes, and few enough for everything that walks through them, level by level on the stack.
const maxNested = 10_000

// maxStack bounds the stack of an event, in bytes as stackCost estimates them. Go ends the
// process when a stack grows beyond 512 MB.
const maxStack = 400 << 20

// ErrDepth is the reason of an event that called too deeply.
var ErrDepth = fmt.Errorf("calls are nested too deeply (the stack exceeds %d MB): check for infinite "+
	"recursion", maxStack>>20)

// maxTurns bounds the turns that all loops make in one event: one that never ends would hold
// its task thread for ever.
const maxTurns = 200_000_000

// ErrEndless is the reason of an event whose loops made too many turns.
var ErrEndless = fmt.Errorf("the loop ran %d iterations in one event: check for an infinite loop", maxTurns)
