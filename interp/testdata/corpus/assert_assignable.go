package main

import "fmt"

type Point struct{ X int }

func (p *Point) String() string { return "point" }

// Ref is assignable to *Point, but is a different type and has no methods.
type Ref *Point

type Named interface{ String() string }

func main() {
	p := &Point{1}
	for _, v := range []any{p, Ref(p), *p, struct{ X int }{1}} {
		_, isPointer := v.(*Point)
		_, isRef := v.(Ref)
		_, isPoint := v.(Point)
		_, isPlain := v.(struct{ X int })
		_, isNamed := v.(Named)
		fmt.Printf("%T %v %v %v %v %v\n", v, isPointer, isRef, isPoint, isPlain, isNamed)
	}
}
