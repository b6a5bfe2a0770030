package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/charmbracelet/x/term"
)

// interrupted is the cause of a context that a signal has ended.
type interrupted struct{ by syscall.Signal }

// Error is the sentence that a command ends with.
func (i interrupted) Error() string {
	if i.by == syscall.SIGINT {
		return "interrupted"
	}
	return fmt.Sprintf("stopped by signal %q", i.by)
}

// status is the exit status of a program that a signal has ended, as shells have it.
func (i interrupted) status() int { return 128 + int(i.by) }

// say says what has come of that, over the ^C that a terminal has written, and returns the exit status.
func (i interrupted) say(what error) int {
	if term.IsTerminal(os.Stderr.Fd()) {
		fmt.Fprint(os.Stderr, "\r")
	}
	fmt.Fprintln(os.Stderr, "ramaworkshop:", errorText(what))
	return i.status()
}

// signals are those that end the program: its context ends, and commands give back what they have.
type signals struct {
	all  []os.Signal
	got  chan os.Signal
	lent atomic.Bool // the keys are another program's
}

type signalsKey struct{}

// longest is how long a command may take to end.
const longest = 20 * time.Second

// catchSignals makes the context of all commands.
func catchSignals() context.Context {
	s := &signals{got: make(chan os.Signal, 8)}
	for _, sig := range []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT} {
		if !signal.Ignored(sig) { // as nohup does
			s.all = append(s.all, sig)
		}
	}
	s.listen()
	ctx, end := context.WithCancelCause(context.WithValue(context.Background(), signalsKey{}, s))
	go func() {
		for sig := range s.got {
			if s.lent.Load() && sig != syscall.SIGTERM && sig != syscall.SIGHUP {
				continue
			}
			by := interrupted{sig.(syscall.Signal)}
			end(by)
			time.Sleep(longest)
			os.Exit(by.status())
		}
	}()
	return ctx
}

func (s *signals) listen() {
	if len(s.all) > 0 { // none would mean every signal
		signal.Notify(s.got, s.all...)
	}
}

// lend starts a program that gets the terminal. What keys send goes to this process, too, and is not meant for
// it until back is called.
func (s *signals) lend(start func() error) (back func(), err error) {
	s.lent.Store(true)
	if err := start(); err != nil {
		s.lent.Store(false)
		return nil, err
	}
	// From here on the kernel drops them, so that none is still on its way when the program has ended. Earlier,
	// and the program would ignore them as well.
	signal.Ignore(os.Interrupt, syscall.SIGQUIT)
	return func() {
		s.listen()
		s.lent.Store(false)
	}, nil
}

// lender is lend of the context of a command.
func lender(ctx context.Context) func(start func() error) (back func(), err error) {
	if s, ok := ctx.Value(signalsKey{}).(*signals); ok {
		return s.lend
	}
	return nil
}

// left is how a command ends that goes on until ctrl+c.
func left(ctx context.Context) error {
	if by, ok := context.Cause(ctx).(interrupted); ok && by.by != syscall.SIGINT {
		return by
	}
	return nil
}

// interrupts are the keys that end what runs, and not the program, if somebody types; nil otherwise.
func interrupts(ctx context.Context, asked bool) (keys chan os.Signal, back func(), err error) {
	lend := lender(ctx)
	if !asked || lend == nil {
		return nil, func() {}, nil
	}
	own, err := lend(func() error { return nil })
	if err != nil {
		return nil, nil, err
	}
	keys = make(chan os.Signal, 1)
	signal.Notify(keys, os.Interrupt)
	return keys, func() {
		signal.Stop(keys)
		own()
	}, nil
}
