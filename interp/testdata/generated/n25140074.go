package n25140074

import (
	"fmt"
	"maps"
	"slices"
)

var _, _ = slices.Clone[[]int], maps.Clone[map[int]int]

type Namer interface{ Name() string }

type Word string

func (w Word) Name() string { return string(w) }

func safe(scene int, f func()) {
	defer func() {
		if r := recover(); r != nil {
			fmt.Println("panics:", r)
		}
	}()
	fmt.Print(scene, ": ")
	f()
}

func same[T any](x T) T { return x }

func first[T any](xs ...T) T { return xs[0] }

func pushed[S ~[]E, E any](s S, e E) S { return append(s, e) }

func filled[C ~chan E, E any](e E) C {
	c := make(C, 2)
	c <- e
	return c
}

func is[T any](x any) bool {
	_, ok := x.(T)
	return ok
}

type T0 chan struct{ F T0 }

type T0Twin chan struct{ F T0 }

type T1 []T1

type T1Twin []T1

type T2 [1][]T2

type T2Twin [1][]T2

type T3 map[string]T3

type T3Twin map[string]T3

func (x T3) Name() string { return text3(x, 1) }

func Main() {
	safe(0, func() {
		c := make(chan (chan struct{ F T0 }), 1)
		var v any
		select {
		case c <- (*new((<-filled[chan (chan struct{ F T0 }), (chan struct{ F T0 })](make((chan struct{ F T0 }), 3))))):
		}
		select {
		case v = <-c:
		}
		fmt.Printf("%T %s", v, text5(v.(chan struct{ F T0 }), 3))
		fmt.Print(" ", is[T0](v), is[chan struct{ F T0 }](v), is[T0Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
	safe(1, func() {
		var x (chan struct{ F T0 }) = make((chan struct{ F T0 }))
		v := any(x)
		fmt.Printf("%T %s", v, text5(v.(chan struct{ F T0 }), 3))
		fmt.Print(" ", is[T0](v), is[chan struct{ F T0 }](v), is[T0Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
	safe(2, func() {
		c := make(chan (map[string]T3), 1)
		c <- (map[string]T3{"k": make((T3), 2)})
		close(c)
		var v any
		for x := range c {
			v = x
		}
		fmt.Printf("%T %s", v, text9(v.(map[string]T3), 3))
		fmt.Print(" ", is[T3](v), is[map[string]T3](v), is[T3Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
	safe(3, func() {
		var x (T3) = (T3{})
		v := any(x)
		fmt.Printf("%T %s", v, text3(v.(T3), 3))
		fmt.Print(" ", is[T3](v), is[map[string]T3](v), is[T3Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
	safe(4, func() {
		m := map[int](T3){}
		m[1] = maps.Clone(append([](T3){}, maps.Clone((*new((T3)))))[0])
		x, _ := m[1]
		v := any(x)
		fmt.Printf("%T %s", v, text3(v.(T3), 3))
		fmt.Print(" ", is[T3](v), is[map[string]T3](v), is[T3Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
	safe(5, func() {
		var v any
		for _, x := range [](T3){maps.Clone((T3{}))} {
			v = x
		}
		fmt.Printf("%T %s", v, text3(v.(T3), 3))
		fmt.Print(" ", is[T3](v), is[map[string]T3](v), is[T3Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
	safe(6, func() {
		m := map[int](T2){}
		m[1] = (T2{first[([]T2)](append((*new(([]T2))), ([]T2)(nil)...), append(([]T2)(nil), (T2{(*new(([]T2)))})))})
		x, _ := m[1]
		v := any(x)
		fmt.Printf("%T %s", v, text2(v.(T2), 3))
		fmt.Print(" ", is[T2](v), is[[1][]T2](v), is[T2Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
	safe(7, func() {
		c := make(chan (T1), 1)
		var v any
		select {
		case c <- same((T1{append((*new((T1))), (T1)(nil)), slices.Clone(([]T1)(nil))})):
		}
		select {
		case v = <-c:
		}
		fmt.Printf("%T %s", v, text1(v.(T1), 3))
		fmt.Print(" ", is[T1](v), is[[]T1](v), is[T1Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
	safe(8, func() {
		v := []any{append((T1)(([]T1)(append((T1)(nil), (*new(([]T1)))...))), (<-filled[chan (T1), (T1)](append((*new((T1))), (*new(([]T1))), (T1)(nil)))))}[0]
		fmt.Printf("%T %s", v, text1(v.(T1), 3))
		fmt.Print(" ", is[T1](v), is[[]T1](v), is[T1Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
	safe(9, func() {
		c := make(chan (T0), 1)
		c <- (map[int](T0){1: (map[int](T0){1: make((T0))})[1]})[1]
		x, _ := <-c
		v := any(x)
		fmt.Printf("%T %s", v, text0(v.(T0), 3))
		fmt.Print(" ", is[T0](v), is[chan struct{ F T0 }](v), is[T0Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
	safe(10, func() {
		var x ([1][]T2)
		func() { x = ([1][]T2{append(([]T2)(nil), ([1][]T2{([]T2)(nil)}), (T2{([]T2)(nil)}))[1:][:]}) }()
		v := any(*&x)
		fmt.Printf("%T %s", v, text8(v.([1][]T2), 3))
		fmt.Print(" ", is[T2](v), is[[1][]T2](v), is[T2Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
	safe(11, func() {
		var v any = (func(T2) T2)(same[(T2)])
		fmt.Printf("%T %s", v, text10(v.(func(T2) T2), 3))
		fmt.Print(" ", is[T2](v), is[[1][]T2](v), is[T2Twin](v))
		if n, ok := v.(Namer); ok {
			fmt.Print(" ", n.Name())
		}
		fmt.Println()
	})
}

func text0(x T0, depth int) string {
	if x == nil {
		return "nil"
	}
	if depth == 0 {
		return "..."
	}
	if len(x) == 0 {
		return fmt.Sprint("chan", cap(x))
	}
	e := <-x
	x <- e
	return "chan " + text4(e, depth-1)
}

func text1(x T1, depth int) string {
	if x == nil {
		return "nil"
	}
	if depth == 0 {
		return "..."
	}
	s := "["
	for _, e := range x {
		s += text1(e, depth-1) + ","
	}
	return s + "]"
}

func text2(x T2, depth int) string {
	return "array " + text7(x[0], depth)
}

func text3(x T3, depth int) string {
	if x == nil {
		return "nil"
	}
	if depth == 0 {
		return "..."
	}
	return fmt.Sprint("map", len(x), ":", text3(x["k"], depth-1))
}

func text4(x struct{ F T0 }, depth int) string {
	return "struct " + text0(x.F, depth)
}

func text5(x chan struct{ F T0 }, depth int) string {
	if x == nil {
		return "nil"
	}
	if depth == 0 {
		return "..."
	}
	if len(x) == 0 {
		return fmt.Sprint("chan", cap(x))
	}
	e := <-x
	x <- e
	return "chan " + text4(e, depth-1)
}

func text6(x []T1, depth int) string {
	if x == nil {
		return "nil"
	}
	if depth == 0 {
		return "..."
	}
	s := "["
	for _, e := range x {
		s += text1(e, depth-1) + ","
	}
	return s + "]"
}

func text7(x []T2, depth int) string {
	if x == nil {
		return "nil"
	}
	if depth == 0 {
		return "..."
	}
	s := "["
	for _, e := range x {
		s += text2(e, depth-1) + ","
	}
	return s + "]"
}

func text8(x [1][]T2, depth int) string {
	return "array " + text7(x[0], depth)
}

func text9(x map[string]T3, depth int) string {
	if x == nil {
		return "nil"
	}
	if depth == 0 {
		return "..."
	}
	return fmt.Sprint("map", len(x), ":", text3(x["k"], depth-1))
}

func text10(x func(T2) T2, depth int) string {
	if x == nil {
		return "nil"
	}
	if depth == 0 {
		return "..."
	}
	var e T2
	return "func " + text2(x(e), depth-1)
}
