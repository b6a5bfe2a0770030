//go:build !unix

package native

import "os"

// takeStdout reserves standard output for the caller. It returns the original file, and redirects os.Stdout to standard
// error.
func takeStdout() (*os.File, error) {
	out := os.Stdout
	os.Stdout = os.Stderr
	return out, nil
}
