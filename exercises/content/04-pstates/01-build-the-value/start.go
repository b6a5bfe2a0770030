//go:build exercise

package main

import (
	"context"
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// Tree is a map from strings to maps from strings to lists.
var Tree = MapSchema(String, MapSchema(String, ListSchema(Object)))

// Build writes the three lists to a PState with the schema Tree.
func Build(p *TestPState) error {
	// Write each of the three lists to its location.
	return nil
}

// Main builds and prints the value: ramaworkshop run main.go
func Main(ctx context.Context) error {
	p := NewTestPState(Tree)
	defer p.Close()
	if err := p.Transform(Key("a0", "z1"), TermVal(L{"stays"})); err != nil {
		return err
	}
	before, err := p.SelectOne(Stay)
	if err != nil {
		return err
	}
	fmt.Println("before:", Value(before))
	if err := Build(p); err != nil {
		fmt.Println("Build failed:", err)
	}
	after, err := p.SelectOne(Stay)
	if err != nil {
		return err
	}
	fmt.Println("after: ", Value(after))
	return nil
}
