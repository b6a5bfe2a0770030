package made

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"testing"
	"unsafe"
)

// The tests create named types, as in "type T int". underlyingTypes lists the types to try in place of int.
var underlyingTypes = []reflect.Type{
	reflect.TypeFor[bool](), reflect.TypeFor[int](), reflect.TypeFor[uint8](), reflect.TypeFor[float32](),
	reflect.TypeFor[complex128](), reflect.TypeFor[string](), reflect.TypeFor[[]string](), reflect.TypeFor[[2]int](),
	reflect.TypeFor[map[string]int](), reflect.TypeFor[func(int, ...string) error](), reflect.TypeFor[*int](),
	reflect.TypeFor[<-chan int](), reflect.TypeFor[struct{}](), reflect.TypeFor[struct {
		A *int
		B string
	}](), reflect.TypeFor[struct{ A *int }](),
}

// newStringer creates a named type with the given underlying type. The new type and its pointer type each have two
// methods: String, which describes the receiver, and Odd, which is implemented with reflect.MakeFunc.
func newStringer(t *testing.T, name string, underlying reflect.Type) reflect.Type {
	t.Helper()
	m := New(Layout{Name: name, Named: true, Like: underlying, Methods: 2, PtrMethods: 2})
	methods := func(self reflect.Type) []Method {
		of := reflect.TypeFor[func(unsafe.Pointer, int8, ...string) (string, error)]()
		return []Method{
			{"String", reflect.TypeFor[func() string](), func(p unsafe.Pointer) string {
				x := Receiver(self, p)
				return fmt.Sprint(reflect.TypeOf(x), " ", reflect.ValueOf(x).Kind())
			}},
			{"Odd", reflect.TypeFor[func(int8, ...string) (string, error)](),
				reflect.MakeFunc(of, func(in []reflect.Value) []reflect.Value {
					runtime.GC()
					s := fmt.Sprint(reflect.TypeOf(Receiver(self, in[0].UnsafePointer())), in[1], in[2])
					return []reflect.Value{reflect.ValueOf(s), reflect.Zero(reflect.TypeFor[error]())}
				}).Interface()},
		}
	}
	if err := m.SetMethods(methods(m.Reflect), methods(reflect.PointerTo(m.Reflect))); err != nil {
		t.Fatal(err)
	}
	return m.Reflect
}

// TestMethodsAreFound creates types at run time, and checks that Go finds their methods just like those of a compiled
// type.
func TestMethodsAreFound(t *testing.T) {
	for _, like := range underlyingTypes {
		a, b := newStringer(t, "main.T", like), newStringer(t, "main.T", like)
		if a == b || a.Name() != "T" || a.PkgPath() != "main" || !like.ConvertibleTo(a) {
			t.Errorf("%v: not a type of its own: %v", like, a)
		}
		p := reflect.New(a)
		for _, x := range []any{p.Elem().Interface(), p.Interface()} {
			want := fmt.Sprintf("%T %v", x, reflect.TypeOf(x).Kind())
			if got := fmt.Sprint(x); got != want {
				t.Errorf("fmt prints %s, want %s", got, want)
			}
			if got := x.(fmt.Stringer).String(); got != want {
				t.Errorf("String is %s, want %s", got, want)
			}
			odd, ok := x.(interface {
				Odd(int8, ...string) (string, error)
			})
			if !ok {
				t.Fatalf("%T has no method Odd", x)
			}
			if got, err := odd.Odd(-1, "a", "b"); err != nil || got != fmt.Sprintf("%T -1 [a b]", x) {
				t.Errorf("Odd is %s, %v", got, err)
			}
			if _, ok := x.(error); ok {
				t.Errorf("%T is an error", x)
			}
			if got := reflect.ValueOf(x).MethodByName("String").Call(nil)[0].String(); got != want {
				t.Errorf("reflection gets %s, want %s", got, want)
			}
		}
		of := reflect.MapOf(reflect.TypeFor[string](), reflect.SliceOf(reflect.PointerTo(a)))
		if got := of.String(); got != "map[string][]*main.T" {
			t.Error(got)
		}
	}
}

// TestPartsFollow checks that field, element and parameter types can be set after a type is created. Recursive types
// need this. The test also checks the field names.
func TestPartsFollow(t *testing.T) {
	like := reflect.StructOf([]reflect.StructField{{Name: "F0", Type: reflect.TypeFor[*byte](), Tag: `json:"next"`},
		{Name: "F1", Type: reflect.TypeFor[int]()}})
	m := New(Layout{Name: "main.Node", Named: true, Like: like, Fields: []Field{{"Next", false}, {"id", true}}})
	m.SetField(0, reflect.PointerTo(m.Reflect))
	list := New(Layout{Name: "main.List", Named: true, Like: reflect.TypeFor[[]*byte]()})
	list.SetElem(list.Reflect)
	tree := New(Layout{Name: "main.Tree", Named: true, Like: reflect.TypeFor[map[string]map[int]int]()})
	tree.SetElem(tree.Reflect)
	fn := New(Layout{Name: "main.F", Named: true, Like: reflect.TypeFor[func(int) func()]()})
	fn.SetParam(1, fn.Reflect)
	array := New(Layout{Name: "main.A", Named: true, Like: reflect.TypeFor[[2]*byte]()})
	array.SetElem(reflect.PointerTo(array.Reflect))
	part := reflect.New(array.Reflect).Elem().Slice(0, 1)
	if fn.Reflect.Out(0) != fn.Reflect || part.Type() != reflect.SliceOf(reflect.PointerTo(array.Reflect)) {
		t.Error("the parts are others")
	}
	node := reflect.New(m.Reflect).Elem()
	node.Field(0).Set(reflect.New(m.Reflect))
	node.FieldByName("id").SetInt(7)
	if b, err := json.Marshal(node.Interface()); err != nil || string(b) != `{"next":{"next":null,"id":0},"id":7}` {
		t.Errorf("%s %v", b, err)
	}
	if got := fmt.Sprintf("%+v", node.Field(0).Elem().Interface()); got != "{Next:<nil> id:0}" {
		t.Error(got)
	}
	x := reflect.Append(reflect.Zero(list.Reflect), reflect.Zero(list.Reflect))
	y := reflect.MakeMap(tree.Reflect)
	y.SetMapIndex(reflect.ValueOf("a"), y)
	got := fmt.Sprintf("%#v %d", x.Interface(), y.MapIndex(reflect.ValueOf("a")).Len())
	if got != "main.List{main.List(nil)} 1" {
		t.Error(got)
	}
}

// TestStubs replaces a method over and over, and checks that each call reaches the newest implementation. Every
// replacement uses up one of a fixed number of assembly stubs, so SetMethods must eventually return errOutOfStubs.
func TestStubs(t *testing.T) {
	used := stubTargets.list
	t.Cleanup(func() { stubTargets.list = used }) // later tests need stubs too
	m := New(Layout{Name: "main.T", Named: true, Like: reflect.TypeFor[int](), Methods: 1})
	for i := 0; ; i++ {
		err := m.SetMethods([]Method{{"Size", reflect.TypeFor[func() int](), func(unsafe.Pointer) int { return i }}}, nil)
		if errors.Is(err, errOutOfStubs) {
			if i < 1000 {
				t.Errorf("only %d methods", i)
			}
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		if got := reflect.Zero(m.Reflect).MethodByName("Size").Call(nil)[0].Int(); got != int64(i) {
			t.Fatalf("method %d is %d", i, got)
		}
	}
}
