// Package invariant is what the interpreter runs for the generic functions of rama/invariant.
package invariant

import "github.com/ramaworkshop/ramaworkshop/rama/invariant"

// PState is invariant.PState.
func PState[T any](s *invariant.State, name string) T {
	var out T
	s.ReadPState(&out, name)
	return out
}

// Partitions is invariant.Partitions.
func Partitions[T any](s *invariant.State, name string) []T {
	var out []T
	s.ReadPartitions(&out, name)
	return out
}

// Query is invariant.Query.
func Query[T any](s *invariant.State, name string, args ...any) T {
	var out T
	s.ReadQuery(&out, name, args...)
	return out
}

// Sent is invariant.Sent.
func Sent[T any](s *invariant.State) []T {
	var out []T
	s.ReadSent(&out)
	return out
}

// SentOnce is invariant.SentOnce.
func SentOnce[T any](s *invariant.State) []T {
	var out []T
	s.ReadSentOnce(&out)
	return out
}

// After is invariant.After.
func After[T any](rule func(record T, before, after *invariant.State) error) func(*invariant.State) error {
	return func(s *invariant.State) error {
		before, records := s.Before(), Sent[T](s)
		if len(records) == len(Sent[T](before)) || len(Sent[any](s)) > len(Sent[any](before))+1 {
			return nil
		}
		return rule(records[len(records)-1], before, s)
	}
}

// Unique is invariant.Unique.
func Unique[T any, K comparable](key func(T) K) func(T, *invariant.State) bool {
	return func(record T, s *invariant.State) bool {
		for _, earlier := range Sent[T](s) {
			if key(earlier) == key(record) {
				return false
			}
		}
		return true
	}
}

// UniqueOrResent is invariant.UniqueOrResent.
func UniqueOrResent[T any, K comparable](key func(T) K) func(T, *invariant.State) bool {
	unique := Unique(key)
	return func(record T, s *invariant.State) bool { return s.IsResend() || unique(record, s) }
}
