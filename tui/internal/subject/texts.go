package subject

import "github.com/ramaworkshop/ramaworkshop/exercises"

// NoOverview precedes the error of Program.Overview.
const NoOverview = "There is no overview: "

// AnswerFiles returns the files of a reference solution or a named design.
func AnswerFiles(source []byte) []exercises.File { return withMain(source, nil) }
