package made

import (
	"reflect"
	"runtime"
	"sync"
	"unsafe"

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
)

// The Go runtime stores a type's method table after its type descriptor. The exact offset depends on the kind of type
// (map, slice, ...) and on the Go version. kindSizes measures the offsets on these sample types, which have one method
// each.

type (
	aBool   bool
	aFunc   func()
	aMap    map[string]int
	aSlice  []int
	anArray [1]int
	aChan   chan int
	aStruct struct{ _ int }
	// anInterface is the sample interface type. Unlike the other samples, it has an empty method table, because an
	// interface has no method implementations.
	anInterface interface{ Method() }
)

// Method exists only so that aBool has a method table.
func (aBool) Method() {}

// Method exists only so that aFunc has a method table for kindSizes to find.
func (aFunc) Method() {}

// Method exists only so that aMap has a method table for kindSizes to find.
func (aMap) Method() {}

// Method exists only so that aSlice has a method table for kindSizes to find.
func (aSlice) Method() {}

// Method exists only so that anArray has a method table for kindSizes to find.
func (anArray) Method() {}

// Method exists only so that aChan has a method table for kindSizes to find.
func (aChan) Method() {}

// Method gives the type a method table.
func (aStruct) Method() {}

var sampleTypes = []reflect.Type{
	reflect.TypeFor[aFunc](), reflect.TypeFor[aMap](), reflect.TypeFor[aSlice](), reflect.TypeFor[anArray](),
	reflect.TypeFor[aChan](), reflect.TypeFor[aStruct](), reflect.TypeFor[*aStruct](), reflect.TypeFor[anInterface](),
}

// kindSizes returns the size of the Go runtime's type descriptor for each kind, excluding the method table. Kinds that
// are missing from the map have the size of an abiType.
var kindSizes = sync.OnceValues(func() (map[reflect.Kind]uintptr, error) {
	plain := unsafe.Sizeof(abiType{})
	want := *uncommonAt(abiOf(reflect.TypeFor[aBool]()), plain)
	if want.methods != 1 || want.exported != 1 {
		return nil, unknownVersion()
	}
	sizes := map[reflect.Kind]uintptr{}
	for _, t := range sampleTypes {
		methods := uint16(1)
		if t.Kind() == reflect.Interface {
			methods = 0
		}
		for size := plain; ; size += wordSize {
			if size > plain+16*wordSize {
				return nil, unknownVersion()
			}
			if u := uncommonAt(abiOf(t), size); u.pkgPath == want.pkgPath && u.methods == methods && u.exported == methods {
				sizes[t.Kind()] = size
				break
			}
		}
	}
	return sizes, nil
})

func uncommonAt(t *abiType, size uintptr) *abiUncommon {
	return (*abiUncommon)(unsafe.Add(unsafe.Pointer(t), size))
}

func unknownVersion() error {
	return Unsupported("this executable was built with " + runtime.Version() + ", whose type layout the interpreter " +
		"does not support; rebuild the executable after running: " + goversion.Select)
}

// Fits checks that the Go runtime's type descriptors have the layout that this package expects. Call it before New.
func Fits() error {
	_, err := kindSizes()
	return err
}

// Unsupported is the error for a Go version or a processor that this package does not support.
type Unsupported string

// Error implements error.
func (u Unsupported) Error() string { return string(u) }
