package main

import (
	"fmt"
	"slices"
)

type Nest []Nest

type Rows [][]Rows

type Ring[T any] []Ring[T]

// A struct that is reached again, by value, through a named slice or another struct.
type Dir struct {
	Name string
	Subs Dirs
	Link *Link
}

type Dirs []Dir

type Link struct{ To Dir }

type Item int

func push[T any](xs []T, x T) []T { return append(xs, x) }

func main() {
	pair := Nest{nil, nil}
	n := append(Nest{}, pair)
	n = append(n, nil)
	n = append(n, pair...)
	n = append(n, pair, pair)
	fmt.Println(n, append([]Nest{}, pair), push(n[:1:1], pair), slices.Insert(pair, 1, pair))
	fmt.Println(append(Rows{}, []Rows{nil, nil}), append(Ring[int]{}, Ring[int]{nil, nil}))

	root := Dir{Name: "root"}
	root.Subs = append(root.Subs, Dir{Name: "sub"})
	root.Link = &Link{To: root.Subs[0]}
	_, isDir := any(root.Link.To).(Dir)
	fmt.Println(root.Subs, *root.Link, isDir)

	type outer = Item
	type Item []outer // has the same name as its element type
	fmt.Println(append([]Item{}, Item{1, 2}))
}
