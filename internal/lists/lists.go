// Package lists selects, orders and prints the items of slices. Its functions never modify their arguments.
package lists

import (
	"slices"
	"strings"
)

// Filter returns the items for which keep is true.
func Filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool { return !keep(x) })
}

// InTurns orders a list so that the first item of each group comes first, then the second of each, and so on.
func InTurns[T any](list []T, group func(T) string) []T {
	var rounds [][]T
	seen := map[string]int{}
	for _, x := range list {
		g := group(x)
		if seen[g] == len(rounds) {
			rounds = append(rounds, nil)
		}
		rounds[seen[g]] = append(rounds[seen[g]], x)
		seen[g]++
	}
	return slices.Concat(rounds...)
}

// FirstOfEach returns the first n items of each group, in their order.
func FirstOfEach[T any](list []T, n int, group func(T) string) []T {
	seen := map[string]int{}
	return Filter(list, func(x T) bool {
		g := group(x)
		seen[g]++
		return seen[g] <= n
	})
}

// Join formats each item, and puts a separator between the results.
func Join[T any](list []T, separator string, format func(T) string) string {
	texts := make([]string, len(list))
	for i, x := range list {
		texts[i] = format(x)
	}
	return strings.Join(texts, separator)
}
