//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// PastHundred doubles a number until it exceeds 100, so 1 becomes 128. It is provided as an example.
var PastHundred = RamaFn("past-hundred", In("*x"),
	If(ops.Gt("*x", 100),
		Emit("*x"),
	).Else(
		Emit(Self(ops.Times(2, "*x"))),
	),
)

// Fib emits 1 for 0 and 1, and fib(n − 1) + fib(n − 2) for any larger n.
var Fib = RamaFn("fib", In("*n"),
	Emit(ops.Inc("*n")), // replace this
)

// Main prints what the example and your code emit: ramaworkshop run main.go
func Main(ctx context.Context) error {
	for _, x := range []int{1, 7, 200} {
		v, err := PastHundred.Invoke(x)
		if err != nil {
			return err
		}
		fmt.Println("from", x, "past a hundred:", v)
	}
	for n := range 8 {
		v, err := Fib.Invoke(n)
		if err != nil {
			return err
		}
		fmt.Println("fib of", n, "is", v)
	}
	return nil
}
