//go:build exercise

package main

import "github.com/ramaworkshop/ramaworkshop/exercises/grade"

// Workload measures the cost of running the learner's Main. The learner designs this module freely, so the grader knows
// no depots or queries to call.
func Workload(w *grade.Workload) { w.T().NoError("Main succeeds", Main(w.T().Context())) }
