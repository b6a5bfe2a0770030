package host

import (
	"fmt"
	"reflect"
	"unsafe"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/made"
)

// Table is the method table of a type that the interpreted program declares. It lists the methods that compiled code
// may call.
type Table struct {
	Type    reflect.Type
	Methods []Method
}

// Method is a method declared by the interpreted program.
//
// fn is the implementation, which is set at startup. It takes the receiver as its first parameter, of type "any".
type Method struct {
	Name string
	Type reflect.Type // the signature without the receiver
	fn   any
}

// Method registers fn as the implementation of an interpreted method. The two indexes select a Table and one of its
// entries.
func (h *Host) Method(table, method int, fn any) { h.program.Tables[table].Methods[method].fn = fn }

// Methods converts the methods of Tables[table] so that compiled code can call them.
func (h *Host) Methods(table int) []made.Method {
	t := h.program.Tables[table]
	var out []made.Method
	for i := range t.Methods {
		m := &t.Methods[i]
		out = append(out, made.Method{Name: m.Name, Type: m.Type, Func: h.wrapMethod(t.Type, m)})
	}
	return out
}

// wrapMethod returns a wrapper through which compiled code can call the interpreted method m. The wrappers for common
// signatures avoid reflection.
func (h *Host) wrapMethod(t reflect.Type, m *Method) any {
	switch m.Type {
	// For String and Format methods, h.rethrow makes a panic value look as it would in compiled Go. This matters
	// because package fmt prints the value.
	case reflect.TypeFor[func() string]():
		return func(p unsafe.Pointer) string {
			defer h.rethrow()
			return m.fn.(func(any) string)(made.Receiver(t, p))
		}
	case reflect.TypeFor[func(fmt.State, rune)]():
		return func(p unsafe.Pointer, s fmt.State, verb rune) {
			defer h.rethrow()
			m.fn.(func(any, fmt.State, rune))(made.Receiver(t, p), s, verb)
		}
	case reflect.TypeFor[func() int]():
		return func(p unsafe.Pointer) int { return m.fn.(func(any) int)(made.Receiver(t, p)) }
	case reflect.TypeFor[func(int, int) bool]():
		return func(p unsafe.Pointer, i, j int) bool {
			return m.fn.(func(any, int, int) bool)(made.Receiver(t, p), i, j)
		}
	case reflect.TypeFor[func(int, int)]():
		return func(p unsafe.Pointer, i, j int) { m.fn.(func(any, int, int))(made.Receiver(t, p), i, j) }
	case reflect.TypeFor[func(any)]():
		return func(p unsafe.Pointer, x any) { m.fn.(func(any, any))(made.Receiver(t, p), x) }
	case reflect.TypeFor[func() any]():
		return func(p unsafe.Pointer) any { return m.fn.(func(any) any)(made.Receiver(t, p)) }
	case reflect.TypeFor[func([]byte) (int, error)]():
		return func(p unsafe.Pointer, b []byte) (int, error) {
			return m.fn.(func(any, []byte) (int, error))(made.Receiver(t, p), b)
		}
	}
	in := []reflect.Type{reflect.TypeFor[unsafe.Pointer]()}
	for p := range m.Type.Ins() {
		in = append(in, p)
	}
	var out []reflect.Type
	for r := range m.Type.Outs() {
		out = append(out, r)
	}
	return reflect.MakeFunc(reflect.FuncOf(in, out, m.Type.IsVariadic()), func(args []reflect.Value) []reflect.Value {
		args[0] = reflect.ValueOf(made.Receiver(t, args[0].UnsafePointer()))
		return reflect.ValueOf(m.fn).Call(args)
	}).Interface()
}

// rethrow makes a panic from interpreted code print the same text as in compiled Go. It recovers the panic, converts
// the value, and panics again. It must be deferred.
func (h *Host) rethrow() {
	if r := recover(); r != nil {
		panic(h.catch(r))
	}
}
