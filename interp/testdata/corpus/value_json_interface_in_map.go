package main

import (
	"encoding/json"
	"fmt"
	"strings"
)

type Sized interface{ Size() int }

type Item struct {
	S Sized
	N int
}

type Outer struct{ Items [1]Item }

func read(text string, into any) {
	err := json.Unmarshal([]byte(text), into)
	fmt.Println(into, err)
}

func main() {
	read(`{"a":{"S":3,"N":1},"b":{"S":4,"N":2},"c":{"N":3}}`, new(map[string]Item))
	read(`{"a":{"S":null,"N":1}}`, new(map[string]Item))
	read(`{"a":true}`, new(map[string]Sized))
	read(`{"a":["x",null]}`, new(map[string][2]Sized))
	read(`{"a":{"1":{"Items":[{"S":{},"N":5}]}}}`, new(map[string]map[int]Outer))

	m := map[string]Item{"kept": {N: 7}}
	err := json.NewDecoder(strings.NewReader(`{"a":{"S":[]}}`)).Decode(&m)
	fmt.Println(m, err)
}
