package main

import (
	"encoding/json"
	"fmt"
)

type Sized interface{ Size() int }

type Item struct{ S Sized }

type item struct{ S Sized }

type Exported struct{ Item }

type Unexported struct{ item }

type Indirect struct{ *item }

func main() {
	text := []byte(`{"S":3}`)
	var a Exported
	fmt.Println(json.Unmarshal(text, &a))
	var b Unexported
	fmt.Println(json.Unmarshal(text, &b))
	c := Indirect{&item{}}
	fmt.Println(json.Unmarshal(text, &c))
	fmt.Println(a.S, b.S, c.S)
}
