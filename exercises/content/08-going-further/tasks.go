//go:build exercise

package main

import "fmt"

// onTasks says on how many tasks a module runs.
func onTasks(n int) string {
	if n == 1 {
		return "on a single task"
	}
	return fmt.Sprintf("on %d tasks", n)
}
