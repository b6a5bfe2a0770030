package link_test

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// shout is a handler that echoes each message with an exclamation mark appended.
type shout struct{}

func (shout) Receive(from *link.Link, messages [][]byte) {
	for _, m := range messages {
		from.Send(append(m, '!'))
	}
}
func (shout) Gone(from *link.Link, why error) { fmt.Println(why) }

type show chan string

func (s show) Receive(_ *link.Link, messages [][]byte) {
	for _, m := range messages {
		s <- string(m)
	}
}
func (show) Gone(_ *link.Link, why error) { fmt.Println(why) }

func Example() {
	var net link.Memory // real processes use link.Listen and link.Network
	worker := link.New(link.Options{
		Self:   link.Peer{ID: "worker-1", Incarnation: 1},
		Accept: func(l *link.Link, greeting []byte) (link.Handler, error) { return shout{}, nil },
	})
	net.Listen("here:1", worker)
	client := link.New(link.Options{Self: link.Peer{ID: "client", Incarnation: 1}, Dial: net.Dial})

	answers := make(show, 1)
	l := client.Dial("here:1", "worker-1", nil, answers)
	l.Send([]byte("hello"))
	fmt.Println(<-answers)
	net.Break("here:1")
	l.Send([]byte("still there"))
	fmt.Println(<-answers)
	l.Room(context.Background(), 0)

	client.Close()
	worker.Close()
	// Output:
	// hello!
	// still there!
	// client has closed the link
}
