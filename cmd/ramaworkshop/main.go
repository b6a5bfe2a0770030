// Command ramaworkshop is the workshop: lessons and exercises in the terminal, the programs of
// learners run and stepped through.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"

	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

func main() {
	program.ServeIfChild()
	tui.EnableEscapeSequences()
	os.Exit(run(catchSignals(), os.Args[1:]))
}

// Exit codes: 0 done or passed, 1 not passed yet, 2 wrong usage or environment, 3 could not
// judge; 128 and its number where a signal has ended the program.
const (
	exitNotYet = 1
	exitUsage  = 2
	exitBroken = 3
)

// exit ends the program with a code; its text, if any, was printed already.
type exit int

func (e exit) Error() string { return fmt.Sprintf("exit %d", int(e)) }

func run(ctx context.Context, args []string) int {
	root := newRoot()
	root.SetArgs(args)
	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return 0
	}
	var signal interrupted
	stopped := errors.As(context.Cause(ctx), &signal) || errors.As(err, &signal)
	var e exit
	if errors.As(err, &e) && !stopped {
		return int(e)
	}
	why, code := err, exitUsage
	var f *failure
	if errors.As(err, &f) {
		why, code = f, f.code
	} else if stopped {
		why = signal
	}
	if e == 0 { // else it has printed what it has
		tellJSON(cmd, args, why)
	}
	if stopped {
		return signal.say(why)
	}
	text := errorText(why)
	if runtime.GOOS == "windows" {
		text += cliargs.WindowsAdvice(args, text)
	}
	fmt.Fprintln(os.Stderr, "ramaworkshop:", text)
	return code
}
