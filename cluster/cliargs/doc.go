// Package shell reads what people type in a shell about a module of a cluster: names, values and paths. It recognises
// what the shell has made of them, and says how to type them.
package cliargs
