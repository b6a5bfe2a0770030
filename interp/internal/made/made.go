// Package made creates named types with methods at run time, which package reflect cannot do. It copies the runtime's
// descriptor of an unnamed type, and adds a name, a pointer type and methods, as the compiler would. Compiled code can
// then use the new type like any other, and call its methods through interfaces.
//
// Like the types that reflect creates, these types are never freed.
package made

import (
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// Type is a type created at run time. To allow recursive types, a Type can be created first and given its component
// types and methods later.
type Type struct {
	Reflect    reflect.Type
	value, ptr *descriptor
}

// Layout describes a type to create, without its methods.
type Layout struct {
	Name string // the name that %T prints
	// Named is true for a declared type, and false for an unnamed type such as struct{ A int }.
	Named bool
	Like  reflect.Type
	// Fields names the fields of a struct. If it is nil, the field names of Layout.Like are used.
	Fields []Field
	// Methods is the number of method slots to reserve for the new type. PtrMethods is the number for its pointer type.
	Methods, PtrMethods int
}

// Field describes a field of a struct type that this package creates at run time. The interpreter can access only
// exported fields, so every field is marked as exported, even if its name is lowercase.
type Field struct {
	Name     string
	Embedded bool
}

// Method is a method of a Type.
type Method struct {
	Name string
	Type reflect.Type // the signature without the receiver
	// Func is the implementation. Its first parameter is the receiver, passed as the raw data pointer of an interface
	// value. Use [Receiver] to convert this pointer to the receiver's value.
	Func any
}

// New creates a type that is distinct from all others, even those with the same name.
func New(l Layout) *Type {
	t := &Type{value: newDescriptor(l.Like, l.Methods), ptr: newDescriptor(reflect.PointerTo(l.Like), l.PtrMethods)}
	hash := uint32(registerOffset(unsafe.Pointer(t.value.abiType)))
	t.value.setName(l.Name, l.Named, hash)
	t.ptr.setName("*"+l.Name, false, hash*16777619^'*')
	t.value.ptrToThis = registerOffset(unsafe.Pointer(t.ptr.abiType))
	(*abiPointer)(unsafe.Pointer(t.ptr.abiType)).elem = t.value.abiType
	if l.Fields != nil {
		t.value.setFieldNames(l.Like, l.Fields)
	}
	t.Reflect = t.value.reflect()
	return t
}

// SetField sets the type of struct field i. ft must have the same memory layout as the current
// type.
func (t *Type) SetField(i int, ft reflect.Type) {
	(*abiStruct)(unsafe.Pointer(t.value.abiType)).fields[i].typ = abiOf(ft)
}

// SetElem sets the element type of an array, slice, map, pointer or channel type.
func (t *Type) SetElem(et reflect.Type) {
	d := unsafe.Pointer(t.value.abiType)
	switch t.Reflect.Kind() {
	case reflect.Map:
		(*abiMap)(d).elem = abiOf(et)
	case reflect.Array:
		(*abiArray)(d).slice = abiOf(reflect.SliceOf(et))
		fallthrough
	default: // channel, pointer and slice descriptors store elem at the same offset
		(*abiPointer)(d).elem = abiOf(et)
	}
}

// SetKey sets the key type of a map type.
func (t *Type) SetKey(kt reflect.Type) { (*abiMap)(unsafe.Pointer(t.value.abiType)).key = abiOf(kt) }

// SetParam sets the type of a function's parameter i. Results are numbered after the parameters.
func (t *Type) SetParam(i int, pt reflect.Type) { t.value.params()[i] = abiOf(pt) }

// SetMethods sets the value and pointer method sets. It must be called before a value of the type
// is stored in an interface.
func (t *Type) SetMethods(value, ptr []Method) error {
	if err := t.value.setMethods(value); err != nil {
		return err
	}
	return t.ptr.setMethods(ptr)
}

// Receiver converts the raw pointer that is passed to a [Method] implementation into the receiver, a value of type t.
func Receiver(t reflect.Type, word unsafe.Pointer) any {
	return *(*any)(unsafe.Pointer(&eface{abiOf(t), word}))
}

// descriptor is a runtime type descriptor, allocated with space for methods.
type descriptor struct {
	*abiType
	size       uintptr // size of the runtime's descriptor for this kind of type (see kindSizes)
	numParams  int     // number of parameters and results of a function type
	maxMethods int
}

func newDescriptor(like reflect.Type, methods int) *descriptor {
	sizes, _ := kindSizes()
	d := &descriptor{size: sizes[like.Kind()], maxMethods: methods}
	if d.size == 0 {
		d.size = unsafe.Sizeof(abiType{})
	}
	if like.Kind() == reflect.Func {
		d.numParams = like.NumIn() + like.NumOut()
	}
	n := d.size + unsafe.Sizeof(abiUncommon{}) + uintptr(d.numParams)*wordSize +
		uintptr(methods)*unsafe.Sizeof(abiMethod{})
	buf := make([]uintptr, (n+wordSize-1)/wordSize)
	d.abiType = (*abiType)(unsafe.Pointer(&buf[0]))
	keepAlive(buf)
	copy(buf, unsafe.Slice((*uintptr)(unsafe.Pointer(abiOf(like))), d.size/wordSize))
	if like.Kind() == reflect.Func {
		i := 0
		for p := range like.Ins() {
			d.params()[i] = abiOf(p)
			i++
		}
		for r := range like.Outs() {
			d.params()[i] = abiOf(r)
			i++
		}
	}
	d.tflag = d.tflag&^(flagStar|flagNamed) | flagUncommon
	d.ptrToThis = 0
	return d
}

func (d *descriptor) uncommon() *abiUncommon {
	return (*abiUncommon)(unsafe.Add(unsafe.Pointer(d.abiType), d.size))
}

// params returns the parameter and result types of a function type.
func (d *descriptor) params() []*abiType {
	first := unsafe.Add(unsafe.Pointer(d.uncommon()), unsafe.Sizeof(abiUncommon{}))
	return unsafe.Slice((**abiType)(first), d.numParams)
}

func (d *descriptor) setName(name string, named bool, hash uint32) {
	d.str = nameOffset(name)
	d.hash = hash
	if named {
		d.tflag |= flagNamed
		pkg, _, _ := strings.Cut(name, ".")
		d.uncommon().pkgPath = nameOffset(pkg)
	}
}

// setFieldNames renames the fields of a struct type. It copies the field list first, so that no other type is affected.
func (d *descriptor) setFieldNames(like reflect.Type, names []Field) {
	s := (*abiStruct)(unsafe.Pointer(d.abiType))
	s.fields = slices.Clone(s.fields)
	keepAlive(s.fields)
	s.pkgPath = nil
	for i := range s.fields {
		n := names[i]
		s.fields[i].name = encodeName(n.Name, string(like.Field(i).Tag), n.Embedded)
		keepAlive(s.fields[i].name)
	}
}

func (d *descriptor) setMethods(ms []Method) error {
	if len(ms) == 0 {
		return nil
	}
	ms = slices.Clone(ms)
	slices.SortFunc(ms, func(a, b Method) int { return strings.Compare(a.Name, b.Name) })
	u := d.uncommon()
	u.moff = uint32(unsafe.Sizeof(*u) + uintptr(d.numParams)*wordSize)
	buf := unsafe.Slice((*abiMethod)(unsafe.Add(unsafe.Pointer(u), u.moff)), d.maxMethods)
	for i, m := range ms {
		code, err := allocStub(m.Func)
		if err != nil {
			return err
		}
		// A method has two entry points: ifn for calls through an interface, and tfn for methods obtained from a
		// reflect.Type. Only ifn is provided here, and -1 marks tfn as absent.
		buf[i] = abiMethod{name: nameOffset(m.Name), typ: registerOffset(unsafe.Pointer(abiOf(m.Type))),
			ifn: registerOffset(code), tfn: -1}
	}
	u.methods, u.exported = uint16(len(ms)), uint16(len(ms))
	return nil
}
