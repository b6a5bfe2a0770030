// Package snapshot saves and restores the Go variables of a program, to imitate the restart of its process.
package snapshot

import (
	"bytes"
	"reflect"
	"slices"
	"sync"
	"unsafe"
)

// A Snapshot is a deep copy of a variable. It is restored in place, so that existing pointers into the variable's data
// see the restored values.
type Snapshot struct {
	blocks  []savedBlock
	maps    []savedMap
	visited map[reference]bool
	// synchronized is set if the data includes a lock or an atomic value.
	synchronized bool
	partial      bool // see IsPartial
	// spare is the number of saved elements that lie beyond the length of their slice.
	spare int
}

// maxSpare is how much of a slice's unused capacity is saved, because append(buffer[:0], x) writes only there.
const maxSpare = 16

// A savedBlock is one piece of memory in a snapshot. The live slice points to the program's own memory, and the saved
// slice holds a shallow copy. A single value is treated as a slice of length 1.
type savedBlock struct{ live, saved reflect.Value }

type savedMap struct {
	live         reflect.Value
	keys, values []reflect.Value
}

type reference struct {
	address unsafe.Pointer
	typ     reflect.Type
	length  int
}

// traversedPackages lists the packages whose structs a snapshot looks inside. Structs from other packages are not
// traversed, because they may point to data that does not belong to the learner.
var traversedPackages = []string{
	"", "main", "bytes", "container/list", "container/ring", "strings", "sync", "sync/atomic",
}

func isOpaque(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && !slices.Contains(traversedPackages, t.PkgPath())
}

// Take returns a snapshot of v and of the values that are reachable from v. v must be addressable.
func Take(v reflect.Value) *Snapshot {
	s := &Snapshot{visited: map[reference]bool{}}
	s.saveReachable(asSlice(v))
	s.visited = nil
	return s
}

// saveReachable saves all data that is reachable from v.
func (s *Snapshot) saveReachable(v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface:
		s.saveReachable(v.Elem())
	case reflect.Pointer:
		if !v.IsNil() && !isOpaque(v.Type().Elem()) {
			s.saveReachable(asSlice(v.Elem()))
		}
	case reflect.Func:
		s.partial = s.partial || !v.IsNil()
	case reflect.Struct:
		s.partial = s.partial || v.Type() == reflect.TypeFor[sync.Map]()
		if isOpaque(v.Type()) {
			return
		}
		s.synchronized = s.synchronized || v.Type().PkgPath() == "sync" || v.Type().PkgPath() == "sync/atomic"
		v = addressable(v)
		for i := range v.NumField() {
			// Access the field through asSlice, which makes it writable even if it is unexported.
			s.saveReachable(asSlice(v.Field(i)).Index(0))
		}
	case reflect.Slice:
		if !s.firstVisit(v) {
			return
		}
		n := min(v.Cap(), v.Len()+maxSpare)
		live, saved := v.Slice(0, n), reflect.MakeSlice(v.Type(), n, n)
		reflect.Copy(saved, live)
		s.blocks, s.spare = append(s.blocks, savedBlock{live, saved}), s.spare+n-v.Len()
		fallthrough
	case reflect.Array:
		for i := range v.Len() {
			s.saveReachable(v.Index(i))
		}
	case reflect.Map:
		if !s.firstVisit(v) {
			return
		}
		m := savedMap{live: addressable(v)}
		for key, value := range v.Seq2() {
			m.keys, m.values = append(m.keys, key), append(m.values, addressable(value))
			s.saveReachable(value)
		}
		s.maps = append(s.maps, m)
	}
}

func (s *Snapshot) firstVisit(v reflect.Value) bool {
	r := reference{v.UnsafePointer(), v.Type(), v.Len()}
	first := !v.IsNil() && !s.visited[r]
	s.visited[r] = true
	return first
}

// IsPartial reports whether the data has a function or a sync.Map, whose state a snapshot cannot restore.
func (s *Snapshot) IsPartial() bool { return s.partial }

// Changed reports whether any of the original values has been modified since the snapshot was taken.
func (s *Snapshot) Changed() bool {
	return slices.ContainsFunc(s.maps, savedMap.changed) || slices.ContainsFunc(s.blocks, savedBlock.changed)
}

func (b savedBlock) changed() bool { return !sameBytes(b.live, b.saved) }

func (m savedMap) changed() bool {
	if m.live.Len() != len(m.keys) {
		return true
	}
	for i, key := range m.keys {
		if v := m.live.MapIndex(key); !v.IsValid() || !sameBytes(asSlice(addressable(v)), asSlice(m.values[i])) {
			return true
		}
	}
	return false
}

// Len returns the number of saved map entries, slice elements and single values.
func (s *Snapshot) Len() (n int) {
	for _, m := range s.maps {
		n += len(m.keys)
	}
	for _, b := range s.blocks {
		n += b.saved.Len()
	}
	return n - s.spare
}

// Of returns a snapshot of the values that are reachable from v.
func Of(v any) *Snapshot { return Take(reflect.ValueOf(&v).Elem()) }

// Restore gives the variable its saved value again.
func (s *Snapshot) Restore() {
	for _, b := range s.blocks {
		reflect.Copy(b.live, b.saved)
	}
	for _, m := range s.maps {
		m.live.Clear()
		for i, key := range m.keys {
			m.live.SetMapIndex(key, m.values[i])
		}
	}
}

// addressable returns an addressable shallow copy of v.
func addressable(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

// asSlice returns a slice whose only element is the addressable value v.
func asSlice(v reflect.Value) reflect.Value {
	return reflect.SliceAt(v.Type(), v.Addr().UnsafePointer(), 1)
}

// sameBytes compares the memory of two slices of the same type and length. Unlike ==, it accepts any element type.
func sameBytes(a, b reflect.Value) bool { return bytes.Equal(bytesOf(a), bytesOf(b)) }

func bytesOf(slice reflect.Value) []byte {
	return unsafe.Slice((*byte)(slice.UnsafePointer()), slice.Len()*int(slice.Type().Elem().Size()))
}
