package rama_test

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// TestInto sends values through every call that converts a result, in process and across workers.
func TestInto(t *testing.T) {
	type Author struct{ Name string }
	type Article struct {
		ID     UUIDValue
		Author *Author
		Tags   []string
		Body   []byte
	}
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$p", MapSchema(String, Object))
		s.Source("*d", "*v", HashPartition("k"), LocalTransform("$$p", Key("k"), TermVal("*v")), AckReturn("*v"))
		topologies.Query("echo", In("*v"), "*v", OriginPartition())
	})
	article := Article{NewUUID(), &Author{"*ann"}, []string{"go"}, []byte("text")}
	clusters(t, func(t *testing.T, c *Cluster) {
		ctx := timeoutContext(t)
		if err := c.Launch(ctx, m, Launch{Tasks: 2, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		p := c.PState("M", "$$p")
		for _, test := range []struct {
			sent, want any
			misfit     bool
		}{
			{sent: 7, want: uint8(7)},
			{sent: article, want: article},
			{sent: article, want: &article},
			{sent: M{"name": "bo", "other": 1}, want: Author{"bo"}},
			{sent: Set{"b", "a"}, want: []string{"a", "b"}},
			{sent: MapOf(Author{"cy"}, 1), want: map[Author]int{{"cy"}: 1}},
			{sent: nil, want: (*Author)(nil)},
			{sent: 300, want: uint8(0), misfit: true},
			{sent: L{"a", 1}, want: []string(nil), misfit: true},
		} {
			typ := reflect.TypeOf(test.want)
			check := func(call string, got reflect.Value, err error) {
				t.Helper()
				if test.misfit != errors.As(err, new(*ConvertError)) || !test.misfit && err != nil ||
					!reflect.DeepEqual(got.Interface(), test.want) {
					t.Errorf("%s of %v: got %#v, %v; want %#v", call, test.sent, got, err, test.want)
				}
			}
			acks, err := c.Depot("M", "*d").Append(ctx, test.sent)
			if err != nil {
				t.Fatal(err)
			}
			dst := reflect.New(typ)
			found, err := acks.Into("s", dst.Interface())
			check("Acks.Into", dst.Elem(), err)
			if found != (test.sent != nil) {
				t.Errorf("Acks.Into of %v: found is %v", test.sent, found)
			}

			dst = reflect.New(typ)
			check("InvokeInto", dst.Elem(), c.Query("M", "echo").InvokeInto(ctx, dst.Interface(), test.sent))

			// The slice starts with one zero element, which remains after an error.
			dst = reflect.New(reflect.SliceOf(typ))
			dst.Elem().Set(reflect.MakeSlice(dst.Elem().Type(), 1, 1))
			err = p.SelectAllInto(ctx, dst.Interface(), Key("k"), MultiPath(Path(), Path()))
			check("SelectAllInto", dst.Elem().Index(dst.Elem().Len()-1), err)
			if err == nil && dst.Elem().Len() != 2 {
				t.Errorf("SelectAllInto of %v: got %v, want two values", test.sent, dst.Elem())
			}
		}

		stale := []int{1}
		if err := p.SelectAllInto(ctx, &stale, Key("missing"), All); err != nil || len(stale) != 0 {
			t.Errorf("a path without values: got %v, %v", stale, err)
		}
		for _, dst := range []any{nil, stale, new(int), (*[]int)(nil)} {
			err := p.SelectAllInto(ctx, dst, Key("missing"), All)
			if err == nil || !strings.Contains(err.Error(), "pointer") {
				t.Errorf("the destination %T: got %v", dst, err)
			}
		}
	})
}
