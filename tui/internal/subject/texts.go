package subject

import "github.com/ramaworkshop/ramaworkshop/exercises"

// NoOverview precedes the error of Program.Overview.
const NoOverview = "There is no overview: "

// SolutionFiles returns the reference solution of an exercise.
func SolutionFiles(e *exercises.Exercise) []exercises.File { return withMain(e.Solution, nil) }
