//go:build !unix

package tui

import "os"

func askToEnd(editor *os.Process) { _ = editor.Kill() }

func hasShell() bool { return false }

func (p *pausing) stop() bool { return true }
