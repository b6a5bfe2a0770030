package netfault

import (
	"net"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fsnotify/fsnotify"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
)

var echo = grpc.StreamDesc{StreamName: "Echo", ServerStreams: true, ClientStreams: true,
	Handler: func(_ any, s grpc.ServerStream) error {
		if err := s.SendHeader(nil); err != nil {
			return err
		}
		<-s.Context().Done()
		return s.Context().Err()
	}}

// TestCut checks that a network partition between two nodes closes their open streams, and that new calls fail until
// the partition heals. Each node must remain reachable for clients and for its own workers.
func TestCut(t *testing.T) {
	folder := t.TempDir()
	side := func(node string) *Side { return &Side{node: node, dir: folder, open: map[*stream]bool{}} }
	one := side("node1")
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := grpc.NewServer(one.ServerOptions()...)
	s.RegisterService(&grpc.ServiceDesc{ServiceName: "test", HandlerType: (*any)(nil), Streams: []grpc.StreamDesc{echo}}, 0)
	go s.Serve(l)
	defer s.Stop()

	call := func(from *Side) (grpc.ClientStream, error) {
		t.Helper()
		c, err := grpc.NewClient("passthrough:///"+l.Addr().String(), append(from.DialOptions(),
			grpc.WithTransportCredentials(insecure.NewCredentials()))...)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		stream, err := c.NewStream(t.Context(), &echo, "/test/Echo")
		if err == nil {
			_, err = stream.Header()
		}
		if err == nil && stream.Trailer() == nil {
			return stream, nil
		}
		return stream, err
	}
	cut := func(node string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(folder, node), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		one.reload()
	}
	checkOpen := func(who string, s grpc.ClientStream, want bool) {
		t.Helper()
		got := make(chan error, 1)
		go func() { got <- s.RecvMsg(new([]byte)) }()
		if want {
			select {
			case err := <-got:
				t.Errorf("the stream of %s has ended: %v", who, err)
			default:
			}
			return
		}
		if err := <-got; status.Code(err) == codes.OK {
			t.Errorf("the stream of %s goes on: %v", who, err)
		}
	}
	for _, node := range []string{"node2", "node1"} {
		user, worker, other := (*Side)(nil), side("node1"), side("node2")
		a, err1 := call(user)
		b, err2 := call(worker)
		c, err3 := call(other)
		if err1 != nil || err2 != nil || err3 != nil {
			t.Fatal(err1, err2, err3)
		}
		cut(node)
		checkOpen("a user", a, true)
		checkOpen("a worker", b, true)
		checkOpen("node2", c, false)
		if s, err := call(other); err == nil && s.RecvMsg(new([]byte)) == nil {
			t.Error("node2 reaches node1 through the cut of", node)
		}
		if _, err := call(worker); err != nil {
			t.Error(err)
		}
		foreign := side("node1")
		foreign.dir += " of others"
		if s, err := call(foreign); err == nil && s.RecvMsg(new([]byte)) == nil {
			t.Error("a node of another cluster is let in")
		}
		if err := os.Remove(filepath.Join(folder, node)); err != nil {
			t.Fatal(err)
		}
		one.reload()
	}
	openStreams := func() int {
		one.mu.Lock()
		defer one.mu.Unlock()
		return len(one.open)
	}
	for end := time.Now().Add(10 * time.Second); openStreams() > 0; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("streams that have ended are kept:", openStreams())
		}
	}
}

func TestCutLink(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, LinkName("node2", "node1")), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	nodes := []string{"node1", "node2", "node3"}
	for _, to := range nodes {
		server := &Side{node: to, dir: folder, open: map[*stream]bool{}}
		server.reload()
		for _, from := range nodes {
			_, err := server.Admit(t.Context(), (&Side{node: from, dir: folder}).Agent())
			if cut := from != to && from != "node3" && to != "node3"; cut != (err != nil) || server.Isolated() {
				t.Errorf("from %s to %s: error %v, isolated %t", from, to, err, server.Isolated())
			}
		}
	}
}

func TestReloadAfterLostEvents(t *testing.T) {
	s := &Side{node: "node1", dir: t.TempDir()}
	if err := os.WriteFile(filepath.Join(s.dir, "node2"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		changes := &fsnotify.Watcher{Events: make(chan fsnotify.Event), Errors: make(chan error)}
		defer close(changes.Events)
		go s.follow(changes)
		changes.Errors <- fsnotify.ErrEventOverflow
		synctest.Wait()
		if !s.partitionedFrom("node2") {
			t.Error("the partition was missed")
		}
	})
}
