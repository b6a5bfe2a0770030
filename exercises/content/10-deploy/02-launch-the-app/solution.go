//go:build exercise

package main

// The three numbers that you set when you launch a module.
const (
	NotAnswered = ""
	Tasks       = "the number of partitions of each depot and PState"
	Threads     = "the number of threads that run the tasks"
	Workers     = "the number of processes that run the threads"
)

// Which of them can never be changed after the launch?
var Fixed = Tasks
