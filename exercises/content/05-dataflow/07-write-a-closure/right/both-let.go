//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Line emits a function that takes a number x and emits a·x + b.
var Line = RamaFn("line", In("*a", "*b"),
	LocalFn("%line", In("*x"),
		Emit(ops.Plus(ops.Times("*a", "*x"), "*b")),
	),
	Emit("%line"),
)

// Multiples emits an operation that takes a number n and emits the first n multiples of step, one at
// a time: 0, step, 2·step and so on.
var Multiples = RamaFn("multiples", In("*step"),
	LocalOp("%multiples", In("*n"),
		ops.Range(0, "*n").Out("*i"),
		Emit(ops.Times("*i", "*step")),
	),
	Emit("%multiples"),
)

// Both emits a function that takes a value x, applies %first to it, and applies %second to the result.
var Both = RamaFn("both", In("%first", "%second"),
	LocalFn("%both", In("*x"),
		Invoke("%first", "*x").Out("*y"),
		Invoke("%second", "*y").Out("*z"),
		Emit("*z"),
	),
	Emit("%both"),
)

// Main calls the emitted functions and operation: ramaworkshop run main.go
func Main(ctx context.Context) error {
	f, err := Line.Invoke(2, 1) // in Go, a dataflow function is a *Fn
	if err != nil {
		return err
	}
	v, err := f.(*Fn).Invoke(5)
	if err != nil {
		return err
	}
	fmt.Println("2·5 + 1 =", v)

	return Run(
		Multiples.Call(5).Out("%fives"),
		Invoke("%fives", 3).Out("*m"),
		ops.Println("a multiple of 5:", "*m"),

		// All remaining statements also run once for each multiple.
		Line.Call(1, "*m").Out("%plus"),
		Line.Call(10, 0).Out("%times10"),
		Both.Call("%plus", "%times10").Out("%f"),
		ops.Println(ops.Str("(1 + ", "*m", ") · 10 ="), Invoke("%f", 1)),
	)
}
