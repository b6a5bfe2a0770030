// Package plural formats counts of things in English messages. It handles only nouns whose plural ends in "s".
package plural

import "strconv"

// Noun returns the singular of a noun if n is 1, and otherwise the plural: "task" or "tasks".
func Noun(n int, noun string) string {
	if n == 1 {
		return noun
	}
	return noun + "s"
}

// Count returns the number followed by the noun: "1 task", "2 tasks".
func Count(n int, noun string) string { return strconv.Itoa(n) + " " + Noun(n, noun) }
