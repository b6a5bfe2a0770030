package exercises

import "io/fs"

// Files returns the files of the built-in exercises. The Dir of each exercise in All is a path in the returned file
// system.
func Files() (fs.FS, error) { return fs.Sub(embedded, "content") }
