// Package plural formats counts of things in English messages. It handles only nouns whose plural ends in "s".
package plural

import "strconv"

// Noun returns the noun in the form that follows the number n: "task" for 1, and otherwise "tasks".
func Noun(n int, noun string) string {
	if n == 1 {
		return noun
	}
	return noun + "s"
}

// Count returns the number followed by the noun: "1 task", "2 tasks".
func Count(n int, noun string) string { return strconv.Itoa(n) + " " + Noun(n, noun) }
