//go:build !unix

package main

import "os"

// inForeground returns true, because only Unix has background jobs.
func inForeground(*os.File) bool { return true }

// hasPendingInput returns false, because only Unix terminals are checked for unread lines.
func hasPendingInput(*os.File) bool { return false }
