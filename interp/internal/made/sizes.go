package made

import (
	"fmt"
	"reflect"
	"runtime"
	"sync"
	"unsafe"
)

// Behind what the kind of a type needs lies what its methods need. How far behind depends on the version of
// Go. So it is looked up in types that the compiler has made: one of each kind, with one method.

type (
	aBool   bool
	aFunc   func()
	aMap    map[string]int
	aSlice  []int
	anArray [1]int
	aChan   chan int
	aStruct struct{ _ int }
	// anInterface has no methods of that sort.
	anInterface interface{ Method() }
)

// Method is what is looked for.
func (aBool) Method() {}

// Method is what is looked for.
func (aFunc) Method() {}

// Method is what is looked for.
func (aMap) Method() {}

// Method is what is looked for.
func (aSlice) Method() {}

// Method is what is looked for.
func (anArray) Method() {}

// Method is what is looked for.
func (aChan) Method() {}

// Method is what is looked for.
func (aStruct) Method() {}

var examples = []reflect.Type{
	reflect.TypeFor[aFunc](), reflect.TypeFor[aMap](), reflect.TypeFor[aSlice](), reflect.TypeFor[anArray](),
	reflect.TypeFor[aChan](), reflect.TypeFor[aStruct](), reflect.TypeFor[*aStruct](), reflect.TypeFor[anInterface](),
}

// kindSizes are the sizes of descriptions without methods; the kinds that are not here have no more than an
// abiType.
var kindSizes = sync.OnceValues(func() (map[reflect.Kind]uintptr, error) {
	plain := unsafe.Sizeof(abiType{})
	want := *uncommonAt(abiOf(reflect.TypeFor[aBool]()), plain)
	if want.methods != 1 || want.exported != 1 {
		return nil, unknownVersion()
	}
	sizes := map[reflect.Kind]uintptr{}
	for _, t := range examples {
		methods := uint16(1)
		if t.Kind() == reflect.Interface {
			methods = 0
		}
		for size := plain; ; size += word {
			if size > plain+16*word {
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
	return fmt.Errorf("this executable was built with %s, whose type layout the interpreter does not support; rebuild "+
		"the executable with Go 1.26 or 1.27, for example with GOTOOLCHAIN=go1.26.0 go install", runtime.Version())
}

// Fits returns an error when types cannot be made in this process. It comes before New.
func Fits() error {
	_, err := kindSizes()
	return err
}
