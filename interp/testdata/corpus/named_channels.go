package main

import "fmt"

type Queue chan int

func (q Queue) String() string { return fmt.Sprint("queue of ", cap(q)) }

type Backlog chan int

type Source <-chan int

type Sink chan<- int

type Loop chan Loop

type Task interface{ Run() }

func build[C ~chan int]() any { return make(C) }

func main() {
	q := make(Queue, 2)
	for _, v := range []any{
		make(Queue), make(Source), make(Sink), make(Loop), Backlog(q), (chan int)(q), build[Backlog](),
		make(chan (<-chan int)), new(chan Task),
	} {
		_, isQueue := v.(Queue)
		_, isPlain := v.(chan int)
		fmt.Printf("%T %v %v\n", v, isQueue, isPlain)
	}
	fmt.Println(make(Queue, 3), make(Queue, 4).String(), fmt.Stringer(make(Queue, 5)))
	Backlog(q) <- 7
	fmt.Println(<-q, any(Queue(Backlog(q))) == any(q))
	loop := make(Loop, 1)
	loop <- loop
	fmt.Println(<-loop == loop)

	var tasks chan Task
	func() { tasks = make(chan Task, 1) }()
	holder := struct{ p *chan Task }{&tasks}
	*holder.p <- nil
	fmt.Printf("%T %d\n", holder.p, len(tasks))
	drain := func(in <-chan Task) (n int) {
		for range in {
			n++
		}
		return n
	}
	func() {
		defer close(tasks)
		select {
		case tasks <- nil:
		default:
		}
	}()
	fmt.Printf("%T %d %v\n", drain, drain(tasks), tasks == *holder.p)
}
