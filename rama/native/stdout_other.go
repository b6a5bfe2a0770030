//go:build !unix

package native

import "os"

// takeStdout returns the process's standard output, and sends later writes to os.Stdout to standard error.
func takeStdout() (*os.File, error) {
	out := os.Stdout
	os.Stdout = os.Stderr
	return out, nil
}
