package tags

import . "github.com/ramaworkshop/ramaworkshop/rama"

// The modules in this file store structs that only the bodies of their functions name.

// Shape is the type of a stored field.
type Shape interface{ Area() int }

type square struct{ Side int }

func (s square) Area() int { return s.Side * s.Side }

// Drawing has a field of an interface type.
type Drawing struct{ Shape Shape }

func draw(side int) Drawing { return Drawing{square{side}} }

// Drawings stores a type that implements an interface.
var Drawings = posts("Drawings", Object, Call(draw, "*id"), func(*Setup) {})

func pairs(in struct{ ID int }) any { return Set{struct{ ID, Twice int }{in.ID, 2 * in.ID}} }

func input(id int) any { return M{"id": id} }

// Pairs stores an anonymous struct as a set element, and has a function that takes another one. more adds declarations.
func Pairs(more func(*Setup)) *ModuleDef {
	return posts("Pairs", Object, Call(pairs, Call(input, "*id")), more)
}
