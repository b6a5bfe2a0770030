//go:build exercise

package main

import "github.com/ramaworkshop/ramaworkshop/exercises/grade"

// Workload simply runs the learner's Main. The module is the learner's own design, so the grader does not know which
// depots or queries it has.
func Workload(w *grade.Workload) { w.T().NoError("Main succeeds", Main(w.T().Context())) }
