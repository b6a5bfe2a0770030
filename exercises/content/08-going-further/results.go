//go:build exercise

package main

import (
	"regexp"
	"strconv"
)

var emitted = regexp.MustCompile(`the query emitted (\d+) results`)

// severalResults reports whether err says that a query emitted two or more results.
func severalResults(err error) bool {
	if err == nil {
		return false
	}
	m := emitted.FindStringSubmatch(err.Error())
	if m == nil {
		return false
	}
	n, _ := strconv.Atoi(m[1])
	return n > 1
}
