package exercises

import (
	"bytes"
	"slices"
)

// HasMain reports whether a program has a Main to run, in its file or in one beside it.
func HasMain(text []byte, beside []File) bool {
	declares := func(text []byte) bool {
		return bytes.Contains(text, []byte("\nfunc Main(")) || bytes.Contains(text, []byte("\nfunc main()"))
	}
	return declares(text) || slices.ContainsFunc(beside, func(f File) bool { return declares(f.Text) })
}
