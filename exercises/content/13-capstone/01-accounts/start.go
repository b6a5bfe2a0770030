//go:build exercise

package main
