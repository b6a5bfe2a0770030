//go:build exercise

package main

import "github.com/ramaworkshop/ramaworkshop/exercises/grade"

// severalResults reports whether err says that a query emitted two or more results.
func severalResults(err error) bool {
	e := grade.Inspect(err, "not-one-result")
	return e.Code != "" && e.Value != "0"
}
