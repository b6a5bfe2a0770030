//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Formula is (10x + 3y) · (2x − 5y).
var Formula = RamaFn("formula", In("*x", "*y"),
	Emit(ops.Plus("*x", "*y")), // replace this: it computes x + y
)

// Main prints what Formula emits: ramaworkshop run main.go
func Main(ctx context.Context) error {
	for _, in := range [][]int{{1, 2}, {10, 3}, {0, 0}} {
		v, err := Formula.Invoke(in[0], in[1])
		if err != nil {
			return err
		}
		fmt.Printf("formula(%d, %d) = %v\n", in[0], in[1], v)
	}
	return nil
}
