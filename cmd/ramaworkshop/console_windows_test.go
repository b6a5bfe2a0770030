package main

import (
	"errors"
	"os"
	"os/exec"
	"testing"

	"golang.org/x/sys/windows"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestWindowsCtrlCWhileAnEditorRuns(t *testing.T) {
	suite.InOwnConsole(t, func() {
		ctx := catchSignals()
		// CtrlRoutine is what the console runs in a process for Ctrl+C. It returns once a handler has accepted the event,
		// and otherwise ends the process.
		press := func() { windows.NewLazySystemDLL("kernelbase.dll").NewProc("CtrlRoutine").Call(windows.CTRL_C_EVENT) }
		reclaim, err := lender(ctx)(func() error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		for range 3 {
			press()
		}
		if ctx.Err() != nil {
			t.Fatal("the editor's Ctrl+C has interrupted the workshop")
		}
		reclaim()
		press()
		<-ctx.Done()
	})
}

func TestWindowsEscapeSequencesAreEnabled(t *testing.T) {
	suite.InOwnConsole(t, func() {
		screen, err := os.OpenFile("CONOUT$", os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer screen.Close()
		toStdout, toStderr := exec.Command("ramaworkshop", "version"), exec.Command("ramaworkshop", "version")
		toStdout.Stdout, toStderr.Stderr = screen, screen
		for name, cmd := range map[string]*exec.Cmd{"stdout": toStdout, "stderr": toStderr} {
			handle, mode := windows.Handle(screen.Fd()), uint32(windows.ENABLE_PROCESSED_OUTPUT)
			err := errors.Join(windows.SetConsoleMode(handle, mode), cmd.Run(), windows.GetConsoleMode(handle, &mode))
			if err != nil || mode&windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING == 0 {
				t.Errorf("%s has the mode %#x: %v", name, mode, err)
			}
		}
	})
}
