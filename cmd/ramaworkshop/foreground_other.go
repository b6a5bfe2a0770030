//go:build !unix

package main

import "os"

// inForeground returns true, because only Unix has background jobs.
func inForeground(*os.File) bool { return true }
