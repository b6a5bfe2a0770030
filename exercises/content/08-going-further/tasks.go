//go:build exercise

package main

import "fmt"

// onTasks returns a phrase such as "on 4 tasks", for a message to the learner.
func onTasks(n int) string {
	if n == 1 {
		return "on a single task"
	}
	return fmt.Sprintf("on %d tasks", n)
}
