package made

import (
	"reflect"
	"sync"
	"unsafe"
)

// This file copies the layout of the Go runtime's type descriptors (internal/abi), as far as this package needs it.

type abiType struct {
	size, ptrBytes      uintptr
	hash                uint32
	tflag, align, field uint8
	kind                uint8
	equal               func(unsafe.Pointer, unsafe.Pointer) bool
	gcData              *byte
	str, ptrToThis      int32
}

const (
	flagUncommon = 1 << 0
	flagStar     = 1 << 1
	flagNamed    = 1 << 2
	flagDirect   = 1 << 5
)

// abiPointer mirrors the struct that the Go runtime uses to describe a pointer type. The structs for slice, array and
// channel types start with the same fields.
type abiPointer struct {
	abiType
	elem *abiType
}

type abiArray struct {
	abiPointer
	slice  *abiType
	length uintptr
}

type abiStruct struct {
	abiType
	pkgPath *byte
	fields  []abiField
}

type abiField struct {
	name *byte
	typ  *abiType
	_    uintptr // offset
}

type abiMap struct {
	abiType
	key, elem *abiType
	// The remaining fields are omitted, because they differ between Go versions.
}

// abiUncommon locates a type's method table. In a type descriptor, abiUncommon comes after the kind-specific fields.
type abiUncommon struct {
	pkgPath           int32
	methods, exported uint16
	moff              uint32
	_                 uint32
}

type abiMethod struct{ name, typ, ifn, tfn int32 }

const wordSize = unsafe.Sizeof(uintptr(0))

type eface struct {
	typ  *abiType
	data unsafe.Pointer
}

func abiOf(t reflect.Type) *abiType {
	// A reflect.Type is an interface value whose data pointer is the address of the runtime's type descriptor.
	return (*abiType)((*eface)(unsafe.Pointer(&t)).data)
}

func (d *descriptor) reflect() reflect.Type {
	return reflect.TypeOf(*(*any)(unsafe.Pointer(&eface{typ: d.abiType})))
}

// registerOffset registers p with the Go runtime, and returns an offset that type descriptors can store in place of p.
// The runtime keeps the object at p alive.
func registerOffset(p unsafe.Pointer) int32 { return addReflectOff(p) }

//go:linkname addReflectOff reflect.addReflectOff
func addReflectOff(unsafe.Pointer) int32

func nameOffset(name string) int32 {
	return registerOffset(unsafe.Pointer(encodeName(name, "", false)))
}

// encodeName encodes an exported name in the runtime's format.
func encodeName(name, tag string, embedded bool) *byte {
	const exported, tagged, isEmbedded = 1 << 0, 1 << 1, 1 << 3
	b := []byte{exported}
	if embedded {
		b[0] |= isEmbedded
	}
	b = append(appendLength(b, len(name)), name...)
	if tag != "" {
		b[0] |= tagged
		b = append(appendLength(b, len(tag)), tag...)
	}
	return &b[0]
}

func appendLength(b []byte, n int) []byte {
	for ; n >= 0x80; n >>= 7 {
		b = append(b, byte(n)|0x80)
	}
	return append(b, byte(n))
}

var gcRoots struct {
	sync.Mutex
	all []any
}

// keepAlive prevents x from ever being garbage collected. The collector does not scan type descriptors, so a pointer
// from a descriptor would not keep x alive.
func keepAlive(x any) {
	gcRoots.Lock()
	defer gcRoots.Unlock()
	gcRoots.all = append(gcRoots.all, x)
}
