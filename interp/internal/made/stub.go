package made

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"unsafe"
)

// The runtime calls a method by the address of its code alone, and a function that is made at run time
// needs to know which one it is. So there is a supply of small pieces of code (in assembly), each of
// which goes on as the function value of its own number.

// maxStubs is how many there are.
const maxStubs = 16384

// funcs points to a list of function values. It is replaced when it grows; what is in it never changes.
//
//lint:ignore U1000 the stubs read it
var funcs unsafe.Pointer

var stubbed struct {
	sync.Mutex
	list []unsafe.Pointer
}

// errFull says that there are no stubs left.
var errFull = errors.New("the program's types have more methods than the interpreter supports")

// errProcessor says that there are none.
var errProcessor = fmt.Errorf("the interpreter does not support methods on %s; use --native to run the program with "+
	"the Go compiler",
	runtime.GOARCH)

// stub is the address of code that goes on as fn.
func stub(fn any) (unsafe.Pointer, error) {
	if stubSize == 0 {
		return nil, errProcessor
	}
	stubbed.Lock()
	defer stubbed.Unlock()
	l := stubbed.list
	if len(l) == 0 {
		l = append(l, nil) // they are numbered from 1
	}
	if len(l) > maxStubs {
		return nil, errFull
	}
	n := len(l)
	l = append(l, (*eface)(unsafe.Pointer(&fn)).data)
	stubbed.list, funcs = l, unsafe.Pointer(&l[0])
	return unsafe.Add(firstStub(), (n-1)*stubSize), nil
}
