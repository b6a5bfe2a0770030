//go:build exercise

package main

// The possible answers.
const (
	NotAnswered = ""
	Nothing     = "nothing: another node takes over"
	ItsTasks    = "the data of the tasks that ran there"
	Everything  = "all of the app's data"
)

// A fire destroys a node's machine, including its disk. If the app's tasks have no replicas, what is lost?
var Burnt = NotAnswered
