package made

import (
	"errors"
	"runtime"
	"sync"
	"unsafe"
)

// The methods of a type created at run time are closures, but a method table can hold only plain code addresses. Each
// such method therefore gets a stub: a small piece of assembly that jumps to the closure. Stub n jumps to closure n in
// funcs. maxStubs is the number of stubs available.

const maxStubs = 16384

// funcs points to the list of function values that the stubs jump to. The list is replaced when it grows. Existing
// entries never change.
//
//lint:ignore U1000 the stubs read it
var funcs unsafe.Pointer

var stubTargets struct {
	sync.Mutex
	list []unsafe.Pointer
}

// errOutOfStubs is returned when all stubs are in use.
var errOutOfStubs = errors.New("the program's types have more methods than the interpreter supports")

// errProcessor is returned on processors that have no assembly stubs.
var errProcessor = Unsupported("the interpreter supports methods only on amd64 and arm64, not on " + runtime.GOARCH +
	"; use --native to run the program with the Go compiler")

// allocStub allocates an assembly stub that jumps to the closure fn, and returns the stub's code address.
func allocStub(fn any) (unsafe.Pointer, error) {
	if stubSize == 0 {
		return nil, errProcessor
	}
	stubTargets.Lock()
	defer stubTargets.Unlock()
	l := stubTargets.list
	if len(l) == 0 {
		l = append(l, nil) // stubs are numbered from 1
	}
	if len(l) > maxStubs {
		return nil, errOutOfStubs
	}
	n := len(l)
	l = append(l, (*eface)(unsafe.Pointer(&fn)).data)
	stubTargets.list, funcs = l, unsafe.Pointer(&l[0])
	return unsafe.Add(firstStub(), (n-1)*stubSize), nil
}
