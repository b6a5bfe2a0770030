//go:build exercise

package main

// The app has 4 tasks. As its load grows, you add machines and threads. What is the largest number of threads
// that it can use without any thread having nothing to do?
var MostThreads = -1
