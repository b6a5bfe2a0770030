//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Area emits the area of a rectangle.
func Area() *Fn {
	return RamaFn("area", In("*width", "*height"),
		ops.Times("*width", "*height").Out("*area"),
	)
}

// Price emits the price of a ticket: 8 for a member, 12 for everyone else.
func Price() *Fn {
	return RamaFn("price", In("*member"),
		If("*member", Emit(8)),
		Emit(12),
	)
}

// Greeting emits a greeting, and prints who was greeted.
func Greeting() *Fn {
	return RamaFn("greeting", In("*name"),
		ops.Str("Hello, ", "*name").Out("*text"),
		Emit("*text"),
		ops.Println("greeted", "*name"),
	)
}

// Main defines and calls each function: ramaworkshop run main.go
func Main(ctx context.Context) error {
	show("Area of 3 and 4:", Area, 3, 4)
	show("Price for a member:", Price, true)
	show("Price for others:", Price, false)
	show("Greeting of Ada:", Greeting, "Ada")
	return nil
}

// show defines a function and prints what it emits. RamaFn panics if the definition is invalid;
// show recovers from the panic so that the other functions still run.
func show(what string, define func() *Fn, args ...any) {
	defer func() {
		if broken := recover(); broken != nil {
			fmt.Println(what, "not defined:", broken)
		}
	}()
	v, err := define().Invoke(args...)
	if err != nil {
		fmt.Println(what, "error:", err)
		return
	}
	fmt.Println(what, v)
}
