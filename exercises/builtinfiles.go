package exercises

import "io/fs"

// Files returns a file system that holds the built-in exercises (see All). Each exercise's Dir field is a path in this
// file system.
func Files() (fs.FS, error) { return fs.Sub(embedded, "content") }
