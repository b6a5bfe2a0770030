package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/charmbracelet/x/term"
)

// The interrupted type is the error that context.Cause returns after a signal has canceled the command's context.
type interrupted struct{ sig syscall.Signal }

// Error returns the message that the command prints when it exits.
func (i interrupted) Error() string {
	if i.sig == syscall.SIGINT {
		return "interrupted"
	}
	return fmt.Sprintf("stopped by signal %q", i.sig)
}

// status returns the shell's conventional exit status for the signal.
func (i interrupted) status() int { return 128 + int(i.sig) }

// say prints an error and returns the exit status for the signal. On a terminal, the message overwrites the echoed ^C.
func (i interrupted) say(err error) int {
	if term.IsTerminal(os.Stderr.Fd()) {
		fmt.Fprint(os.Stderr, "\r")
	}
	fmt.Fprintln(os.Stderr, "ramaworkshop:", errorText(err))
	return i.status()
}

// signals catches the termination signals. A signal cancels the program's context, so that the command can clean up.
type signals struct {
	all          []os.Signal
	received     chan os.Signal
	terminalLent atomic.Bool // true while another program, such as an editor, controls the terminal
}

type signalsKey struct{}

// shutdownTimeout is how long a command may take to exit after a signal. A node needs the longest: up to 6 seconds for
// its HTTP requests, and then 20 for its workers.
const shutdownTimeout = 30 * time.Second

// catchSignals returns the root context for all commands. A termination signal cancels the context.
func catchSignals() context.Context {
	s := &signals{received: make(chan os.Signal, 8)}
	for _, sig := range []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT} {
		// Keep ignoring a signal that is already ignored, such as SIGHUP under nohup.
		if !signal.Ignored(sig) {
			s.all = append(s.all, sig)
		}
	}
	s.listen()
	ctx, cancel := context.WithCancelCause(context.WithValue(context.Background(), signalsKey{}, s))
	go func() {
		for sig := range s.received {
			if s.terminalLent.Load() && sig != syscall.SIGTERM && sig != syscall.SIGHUP {
				continue
			}
			cause := interrupted{sig.(syscall.Signal)}
			cancel(cause)
			time.Sleep(shutdownTimeout)
			os.Exit(cause.status())
		}
	}()
	return ctx
}

func (s *signals) listen() {
	if len(s.all) > 0 { // with an empty list, Notify would relay all signals
		signal.Notify(s.received, s.all...)
	}
}

// lendTerminal calls launch to start another program that uses the terminal, such as an editor. This process then
// ignores keyboard signals, such as Ctrl+C, until reclaim is called.
func (s *signals) lendTerminal(launch func() error) (reclaim func(), err error) {
	s.terminalLent.Store(true)
	if err := launch(); err != nil {
		s.terminalLent.Store(false)
		return nil, err
	}
	// Ignore keyboard signals, which are now meant for the child. If this process caught one, it might act on the
	// signal after the child has exited.
	//
	// This call must follow launch(), or the child would ignore the signals too.
	signal.Ignore(os.Interrupt, syscall.SIGQUIT)
	if runtime.GOOS == "windows" { // Windows ends a process unless a channel is registered for Ctrl+C
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	}
	return func() {
		s.listen()
		s.terminalLent.Store(false)
	}, nil
}

// lender returns the function that hands the terminal over to another program (see signals.lendTerminal). It returns
// nil if ctx has no signal handler.
func lender(ctx context.Context) func(launch func() error) (reclaim func(), err error) {
	if s, ok := ctx.Value(signalsKey{}).(*signals); ok {
		return s.lendTerminal
	}
	return nil
}

// left() returns an error if a signal other than SIGINT canceled ctx. It is for commands that run until the user
// presses Ctrl+C, so SIGINT counts as a normal exit.
func left(ctx context.Context) error {
	if by, ok := context.Cause(ctx).(interrupted); ok && by.sig != syscall.SIGINT {
		return by
	}
	return nil
}

// interrupts() returns a channel that receives each press of Ctrl+C, and a function that stops the delivery. If
// interactive is false, the channel is nil.
func interrupts(ctx context.Context, interactive bool) (keys chan os.Signal, stop func(), err error) {
	lend := lender(ctx)
	if !interactive || lend == nil {
		return nil, func() {}, nil
	}
	reclaim, err := lend(func() error { return nil })
	if err != nil {
		return nil, nil, err
	}
	keys = make(chan os.Signal, 1)
	signal.Notify(keys, os.Interrupt)
	return keys, func() {
		signal.Stop(keys)
		reclaim()
	}, nil
}
