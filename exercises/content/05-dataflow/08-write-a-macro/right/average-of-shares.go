//go:build exercise

package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Unless runs its body if cond is not true. It is provided as an example.
func Unless(cond any, body ...Stmt) Stmt {
	return If(cond).Else(body...)
}

// Swap swaps the values of two variables.
func Swap(a, b string) Stmt {
	tmp := GenVar("*tmp")
	return Do(
		Let(a).Out(tmp),
		Let(b).Out(a),
		Let(tmp).Out(b),
	)
}

// Average binds out to the average of the numbers in a non-empty list.
func Average(list any, out string) Stmt {
	numbers, n, sum, shares := GenVar("*numbers"), GenVar("*n"), GenVar("*sum"), GenVar("*shares")
	return Do(
		Let(list).Out(numbers),
		ops.Count(numbers).Out(n),
		Loop(In(sum, 0.0, shares, numbers),
			If(ops.IsEmpty(shares), Emit(sum)).Else(
				Continue(ops.Plus(sum, ops.Div(ops.First(shares), n)), ops.Next(shares)),
			),
		).Out(out),
	)
}

// Main uses the macros: ramaworkshop run main.go
func Main(ctx context.Context) error {
	return Run(
		Let("tea").Out("*left"),
		Let("milk").Out("*right"),
		Swap("*left", "*right"),
		ops.Println("left:", "*left", "right:", "*right"),

		Let(L{3, 4, 8}).Out("*list"),
		Average("*list", "*average"),
		Average(ops.Conj("*list", 9), "*more"),
		ops.Println("average:", "*average", "and with 9:", "*more"),

		Unless(ops.Gt("*average", 10),
			ops.Println("no more than 10"),
		),
	)
}
