package invariant

// The interpreter runs a copy of this file, in interp/internal/std/invariant.

// PState returns the whole contents of a PState, even a private one. The partitions of all tasks are merged: maps and
// sets are united, lists are joined, and numbers are added up. A map of which every task has a copy is returned once.
func PState[T any](s *State, name string) T {
	var out T
	s.ReadPState(&out, name)
	return out
}

// Partitions returns the contents of a PState on each task.
func Partitions[T any](s *State, name string) []T {
	var out []T
	s.ReadPartitions(&out, name)
	return out
}

// Query invokes a query. If the query fails, so does the invariant.
func Query[T any](s *State, name string, args ...any) T {
	var out T
	s.ReadQuery(&out, name, args...)
	return out
}

// Sent returns the records of type T that clients have sent so far, in order. Sent[any] returns all records.
func Sent[T any](s *State) []T {
	var out []T
	s.ReadSent(&out)
	return out
}

// SentOnce is Sent without the resends, which are the records that equal an earlier one in the same depot.
func SentOnce[T any](s *State) []T {
	var out []T
	s.ReadSentOnce(&out)
	return out
}

// After returns an invariant that checks a rule after each record of type T, with the states before and after that
// record. It skips records that overlap with others, because they have no such states.
func After[T any](rule func(record T, before, after *State) error) func(*State) error {
	return func(s *State) error {
		before, records := s.Before(), Sent[T](s)
		if len(records) == len(Sent[T](before)) || len(Sent[any](s)) > len(Sent[any](before))+1 {
			return nil
		}
		return rule(records[len(records)-1], before, s)
	}
}

// Unique returns a condition for Cluster.Assume: no two records of type T have the same key.
func Unique[T any, K comparable](key func(T) K) func(T, *State) bool {
	return func(record T, s *State) bool {
		for _, earlier := range Sent[T](s) {
			if key(earlier) == key(record) {
				return false
			}
		}
		return true
	}
}

// UniqueOrResent is like Unique, but allows a client to resend an identical record.
func UniqueOrResent[T any, K comparable](key func(T) K) func(T, *State) bool {
	unique := Unique(key)
	return func(record T, s *State) bool { return s.IsResend() || unique(record, s) }
}
