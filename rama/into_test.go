package rama_test

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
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

// conversionWarnings returns the warnings that f causes. The calling test must not be parallel.
func conversionWarnings(f func()) (text string) {
	runenv.ForgetWarnings()
	f()
	for _, w := range runenv.ProbableMistakes() {
		text += w.Text
	}
	return text
}

func TestDecoding(t *testing.T) {
	type user struct{ Name, Email string }
	type email struct{ Email string }
	type ids struct {
		UserID string
		IDs    []int
	}
	type tagged struct {
		Name string `rama:"display-name"`
	}
	type twins struct{ UserID, Userid int }
	type Base struct{ Name, ID string }
	type derived struct {
		*Base
		ID int `rama:"id,omitempty"`
	}
	type private struct{ name string }
	ann, now := user{"ann", "a@example.org"}, time.Now()
	for _, test := range []struct {
		sent, before, want any // the destination must not change if problem is set
		problem, doubt     string
	}{
		{sent: M{"name": "bob"}, before: ann, want: user{Name: "bob"}},
		{sent: email{"b"}, before: ann, want: user{"ann", "b"}},
		{sent: M{}, before: ann, want: user{}},
		{sent: L{M{"name": "bob"}}, before: [1]user{ann}, want: [1]user{{Name: "bob"}}},
		{sent: M{"u": M{"name": "bob"}}, before: struct{ U user }{ann}, want: struct{ U user }{user{Name: "bob"}}},
		{sent: M{"user-id": "u", "ids": L{1}}, before: ids{}, want: ids{"u", []int{1}}},
		{sent: M{"user-id": "other", "userID": "own"}, before: ids{}, want: ids{UserID: "own"}},
		{sent: M{"userid": 1}, before: twins{}, want: twins{0, 1}},
		{sent: M{"name": "x", "display_name": "y"}, before: tagged{}, want: tagged{"y"}},
		{sent: L{M{"name": "bob"}, ann}, before: []email{}, want: []email{{}, {ann.Email}}},
		{sent: M{"user-id": 1}, before: map[string]int{"old": 1}, want: map[string]int{"user-id": 1}},
		{sent: Set{"a"}, before: map[string]bool{}, want: map[string]bool{"a": true}},
		{sent: M{"name": "bob", "id": 1}, before: derived{}, want: derived{&Base{Name: "bob"}, 1}},

		{sent: M{"name": "bob"}, before: derived{&Base{"ann", "7"}, 1}, want: derived{Base: &Base{Name: "bob"}}},
		{sent: email{"b"}, before: derived{&Base{"ann", "7"}, 1}, want: derived{&Base{"ann", "7"}, 1}, doubt: "no key"},
		{sent: user{Name: "bob"}, before: derived{&Base{"ann", "7"}, 1}, want: derived{&Base{"bob", "7"}, 1}},
		{sent: M{}, before: struct{ At time.Time }{now}, want: struct{ At time.Time }{now}},

		{sent: M{"age": 1, "mail": "b"}, before: ann, want: user{}, doubt: `nearest to Email is "mail"`},
		{sent: L{M{"nmae": "b"}}, before: []*user{}, want: []*user{{}}, doubt: `nearest to Name is "nmae"`},
		{sent: M{"user-id": "a", "user_id": "b"}, before: ids{}, want: ids{}, doubt: "both match the field UserID"},
		{sent: M{"user-id": 1, "ids": L{1}}, before: ids{}, want: ids{IDs: []int{1}}, doubt: "resembles the field UserID"},
		{sent: M{"Ids": L{1, "a"}}, before: ids{}, want: ids{}, doubt: "resembles the field IDs"},
		{sent: M{"name": 1}, before: derived{}, want: derived{}, doubt: "resembles the field Base"},

		{sent: 5, before: now, problem: "time.UnixMilli"},
		{sent: nil, before: now, problem: "time.UnixMilli"},
		{sent: M{"name": "bob"}, before: private{"ann"}, problem: "no exported fields"},
		{sent: 1e300, before: float32(1), problem: "float32: 1e+300 is out of range"},
		{sent: MapOf(1, "a", 1.0, "b"), before: map[float64]string{}, problem: "the same float64"},
		{sent: M{"name": "bob", "email": 1}, before: ann, problem: "email"},
		{sent: L{M{"name": "bob"}, 1}, before: [2]user{ann, ann}, problem: "[1]"},
		{sent: L{1, 2}, before: [1]int{}, problem: "its length is 2"},
		{sent: nil, before: ann, problem: "use a pointer"},
	} {
		dst := reflect.New(reflect.TypeOf(test.before))
		dst.Elem().Set(reflect.ValueOf(test.before))
		var err error
		warned := conversionWarnings(func() { _, err = Acks{"s": test.sent}.Into("s", dst.Interface()) })
		if (warned != "") != (test.doubt != "") || !strings.Contains(warned, test.doubt) {
			t.Errorf("%v: the warnings are %q, want %q", test.sent, warned, test.doubt)
		}
		if test.problem != "" {
			test.want = test.before
		}
		wrongError := (err != nil) != (test.problem != "") || err != nil && !strings.Contains(err.Error(), test.problem)
		if wrongError || !reflect.DeepEqual(dst.Elem().Interface(), test.want) {
			t.Errorf("%v: got %+v, %v; want %+v, %q", test.sent, dst.Elem(), err, test.want, test.problem)
		}
	}
}

// TestDecodingOptionalKey reads only a key that the schema declares and the value lacks.
func TestDecodingOptionalKey(t *testing.T) {
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$p", MapSchema(String, FixedKeys{"name": String, "email": String}))
		s.Source("*d", "*k", LocalTransform("$$p", Key("*k", "name"), TermVal("*k")))
	})
	clusters(t, func(t *testing.T, c *Cluster) {
		ctx := timeoutContext(t)
		if err := c.Launch(ctx, m, Launch{Tasks: 1}); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Depot("M", "*d").Append(ctx, "bob"); err != nil {
			t.Fatal(err)
		}
		p := c.PState("M", "$$p")
		declared := struct{ ID, Email string }{"7", "old"}
		var err error
		warned := conversionWarnings(func() { err = p.SelectInto(ctx, &declared, Key("bob")) })
		if err != nil || warned != "" || declared.ID != "7" || declared.Email != "" {
			t.Errorf("got %v, %v, %q", declared, err, warned)
		}
		warned = conversionWarnings(func() { err = p.SelectInto(ctx, new(struct{ Mail string }), Key("bob")) })
		if err != nil || !strings.Contains(warned, `nearest to Mail is "email"`) {
			t.Errorf("a field that the schema lacks: %v, %q", err, warned)
		}
	})
}

// TestIntoFollowsThePath reaches a FixedKeys value in several ways. Only its declared keys may be reset.
func TestIntoFollowsThePath(t *testing.T) {
	type user struct{ ID, Name, Email string }
	fixed := FixedKeys{"name": String, "email": String}
	p := NewTestPState(MapSchema(String, FixedKeys{"id": String, "byName": MapSchema(String, fixed), "list": ListSchema(fixed)}))
	defer p.Close()
	bob := M{"name": "bob"}
	if err := p.Transform(Key("k"), TermVal(M{"byName": M{"bob": bob}, "list": L{bob}})); err != nil {
		t.Fatal(err)
	}
	for _, path := range [][]Nav{
		{Key("k", "byName", "bob")}, {Must("k"), Key(Lit("list"), 0)}, {MapVals, Key("list"), First},
		{Key("k", "list"), All, Selected(Key("name"), PredEq("bob"))}, {Key("k", "byName"), All, Last},
		{Key("k", "byName"), SortedMapRangeFrom("a"), MapVals}, {Key("k"), Subselect(Key("list"), All), Nth(0)},
		{Key("k", "byName", "cy"), NilToVal(bob)},
	} {
		got := user{"7", "ann", "old"}
		if err := p.SelectInto(&got, path...); err != nil || got != (user{"7", "bob", ""}) {
			t.Errorf("%v: got %v, %v", path, got, err)
		}
	}
}

func TestRecordAsReadsASetAsAMap(t *testing.T) {
	type stored struct{ Tags, Done any }
	got := struct {
		Tags, Done map[string]bool
		Own        int
	}{Own: 7}
	err := Value(stored{Set{"a"}, L{"b"}}).(*Record).As(&got)
	if err != nil || !got.Tags["a"] || !got.Done["b"] || got.Own != 7 {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestRecordAsRefusesALoss(t *testing.T) {
	type stored struct {
		At   int
		Name string
	}
	p := NewTestPState(MapSchema(String, Object))
	defer p.Close()
	var r *Record
	if err := errors.Join(p.Transform(Key("k"), TermVal(stored{5, "ann"})), p.SelectInto(&r, Key("k"))); err != nil {
		t.Fatal(err)
	}
	if err := r.As(new(struct{ At time.Time })); err == nil || !strings.Contains(err.Error(), "time.Time") {
		t.Errorf("a Long for a time.Time: %v", err)
	}
	if r.As(new(struct{ Name int })) == nil {
		t.Error("a String was stored in an int")
	}
}

// A key that is ignored must not leave the previous row's value in a reused variable.
func TestIntoResetsAFieldWhoseKeyDoesNotFit(t *testing.T) {
	type Address struct{ Zip int }
	type order struct {
		Address
		ShipTo      Address
		UserID, Own int
	}
	type stored struct{ Zip, Shipto, Userid any }
	fixed := FixedKeys{"zip": Long, "ship-to": Object, "user-id": Object, "user_id": Long}
	for _, test := range []struct {
		schema Schema
		row    any
	}{
		{fixed, M{"zip": nil, "ship-to": nil, "user-id": nil}},
		{fixed, M{"ship-to": M{"zip": "none"}, "user-id": "guest"}},
		{fixed, M{"user-id": 1, "user_id": 2}},
		{Object, stored{}},
	} {
		p := NewTestPState(MapSchema(String, test.schema))
		defer p.Close()
		got, err := order{Address{1}, Address{2}, 3, 4}, p.Transform(Key("k"), TermVal(test.row))
		warned := conversionWarnings(func() { err = errors.Join(err, p.SelectInto(&got, Key("k"))) })
		if err != nil || got != (order{Own: 4}) {
			t.Errorf("%v: got %+v, %v, %q", test.row, got, err, warned)
		}
	}
}

func TestSelectIntoFollowsEveryIndex(t *testing.T) {
	p := NewTestPState(MapSchema(String, ListSchema(ListSchema(FixedKeys{"a": Long, "b": Long}))))
	defer p.Close()
	if err := p.Transform(Key("k"), TermVal(L{L{M{"a": 1}}})); err != nil {
		t.Fatal(err)
	}
	type row struct{ A, B, Note int }
	for i, path := range [][]Nav{{Nth(0, 0)}, {Nth(0), Nth(0)}, {First, Dispense, First}} {
		got := row{7, 7, 7}
		if err := p.SelectInto(&got, append(Path(Key("k")), path...)...); err != nil || got != (row{1, 0, 7}) {
			t.Errorf("path %d: got %v, %v", i, got, err)
		}
	}
}
