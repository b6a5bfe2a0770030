//go:build !unix

package tui

import "os"

func terminateEditor(editor *os.Process) { _ = editor.Kill() }

func hasShell() bool { return false }

func (p *suspendExec) stop() bool { return true }
