package path

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// Env is what a path needs while it runs. It serves one run at a time.
type Env struct {
	// Args fill the Holes.
	Args []any
	// Host is the caller's own, for the functions in the path.
	Host any
	// At is the place of the path in a program, "" when it is not known.
	At string
	// Steps are told which places the path's navigators visit; nil where nobody wants to know.
	Steps *Steps
	// Portable means that the results of a select leave the task, so they cannot contain a value.Reference.
	Portable bool

	visit     func(v any) error
	collected []any
	scope     *scope
	run       *run
	way       int   // the navigators of recursive paths on the way here
	deal      []any // what a Subselect still has to put back
	// void says that the place being visited is not there yet: a virtual navigator's.
	void bool
	// stores is set while a transform changes a stored structure, as opposed to a plain value or a select's result.
	stores bool
}

// Compiled is a path ready to run.
type Compiled struct {
	nav     []Nav
	chain   *chain
	places  bool                  // see Places
	watched atomic.Pointer[chain] // nil until somebody wants to know the steps
}

// chain is a path, or the end of one, as closures.
type chain struct {
	sel func(e *Env, v any) error
	// get is sel for a chain that visits exactly one place; nil when it may not.
	get func(e *Env, v any) (any, error)
	// xf returns the value that replaces v, or none; hit says whether a terminal was reached,
	// and when it was not, v stays as it is.
	xf func(e *Env, v any) (nv any, hit bool, err error)
	// put is set for a chain that is just TermVal or None: what it writes, without a look at
	// what is there.
	put func(e *Env) any
}

// none is what a terminal returns to have the visited place removed.
var none any = &struct{ name string }{"none"}

// ErrNoTerminal is the reason of a transform whose path reached a place and had no Term,
// TermVal or None to say what to do there.
var ErrNoTerminal = errcode.NoTerminal.Errorf("the path has no terminal: end it with Term, TermVal or None")

// Error is a path that could not be followed.
type Error struct {
	// Path is the path up to and with the navigator that failed, Nav that navigator.
	Path, Nav string
	// Reason says what it met and what it takes.
	Reason error
	// Rejected is set if the navigator or its function rejected a value or an argument. It is never set if stored data
	// could not be read.
	Rejected bool
}

func (e *Error) Error() string {
	return fmt.Sprintf("path %s: %v", e.Path, e.Reason)
}

// Unwrap returns the reason.
func (e *Error) Unwrap() error { return e.Reason }

// at is the place of a navigator in its path, for errors.
type at struct {
	path []Nav
	i    int
}

func (a at) err(reason error) error {
	var inner *Error
	if errors.As(reason, &inner) {
		return reason
	}
	return &Error{Path: Brief(a.path[:a.i+1]), Nav: a.path[a.i].Name, Reason: reason}
}

func (a at) errf(format string, args ...any) error { return a.reject(nil, fmt.Errorf(format, args...)) }

// reject is like wrap, for the error of a function that received v. A function that received a stored structure may
// have failed to read it, so that error does not count as a rejection.
func (a at) reject(v any, reason error) error {
	err := a.wrap(reason)
	if e, ok := err.(*Error); ok && err != reason {
		_, stored := v.(Struct)
		e.Rejected = !stored
	}
	return err
}

// misfit is the error of a navigator at a value of a wrong kind.
func (a at) misfit(v any, wants string) error {
	what, info := value.Describe(v), errcode.WrongType.About(a.path[a.i].Name)
	if s, ok := v.(Struct); ok {
		what = "a stored " + shapeNames[s.Shape()]
		info.Got, _, _ = strings.Cut(shapeNames[s.Shape()], " ")
	} else {
		info = info.Found(v)
	}
	return a.err(info.Errorf("%s expects %s, but found %s", info.Name, wants, what))
}

var shapeNames = [...]string{"Map", "Set", "List", "Map with fixed keys"}

// Compile checks a path and makes it ready to run.
func Compile(p []Nav) (*Compiled, error) {
	if err := checkSelf(p, 0); err != nil {
		return nil, err
	}
	if n := lengthOf(p); n > MaxWay {
		return nil, fmt.Errorf("path %s: it has %d navigators, but the limit is %d", Brief(p), n, MaxWay)
	}
	ch, err := compile(p)
	if err != nil {
		return nil, err
	}
	return &Compiled{nav: p, chain: ch}, nil
}

// handing converts a visited value for the caller of a select.
type handing func(e *Env, v any) (any, error)

func compile(p []Nav) (*chain, error) { return compileTo(p, ending(p, false)) }

// nested is of, and refuses values that a path has made too deep.
func nested(p []Nav, of handing) handing {
	if !slices.ContainsFunc(p, func(n Nav) bool { return !DefOf(n.Name).Has(finds) }) {
		return of
	}
	return func(e *Env, v any) (any, error) {
		v, err := of(e, v)
		if err != nil {
			return nil, err
		}
		return value.Nested(v)
	}
}

// ending is what comes behind the last navigator. With places, it replaces every visited value by nil.
func ending(p []Nav, places bool) *chain {
	of := nested(p, result)
	if places {
		of = func(*Env, any) (any, error) { return nil, nil }
	}
	return &chain{
		sel: func(e *Env, v any) (err error) {
			if places || !isScalar(v) { // most results are scalars, which need no conversion
				if v, err = of(e, v); err != nil {
					return err
				}
			}
			return e.visit(e.visited(v))
		},
		get: of,
		xf: func(_ *Env, v any) (any, bool, error) {
			return nil, false, &Error{Path: Brief(p), Reason: ErrNoTerminal}
		},
	}
}

// Places returns a path that visits the same places, each as nil: where it leads counts, and not what is
// there, which may be no single value.
func (c *Compiled) Places() *Compiled {
	ch, err := compileTo(c.nav, ending(c.nav, true))
	if err != nil {
		return c // it was compiled before
	}
	return &Compiled{nav: c.nav, chain: ch, places: true}
}

// compileTo compiles a path that goes on with next.
func compileTo(p []Nav, next *chain) (*chain, error) {
	ch := next
	for i := len(p) - 1; i >= 0; i-- {
		n := &p[i]
		def := DefOf(n.Name)
		if def == &undefined {
			return nil, fmt.Errorf("unknown navigator %q", n.Name)
		}
		a := at{p, i}
		if err := def.check(n); err != nil {
			return nil, a.err(err)
		}
		if def.Move == Writes && i < len(p)-1 {
			return nil, a.errf("%s is a terminal and must be the last step of the path", n.Name)
		}
		build := def.build
		if n.build != nil {
			build = n.build
		}
		var err error
		if ch, err = build(a, n, ch); err != nil {
			return nil, err
		}
	}
	return ch, nil
}

// Nav returns the path as data.
func (c *Compiled) Nav() []Nav { return c.nav }

// One reports whether the path visits exactly one place whatever the value.
func (c *Compiled) One() bool { return c.chain.get != nil }

// Get returns the only value of a path that is One.
func (c *Compiled) Get(e *Env, root any) (any, error) { return c.following(e).get(e, root) }

// Select calls visit for each visited value, in order.
func (c *Compiled) Select(e *Env, root any, visit func(v any) error) error {
	return c.following(e).selectInto(e, root, visit)
}

func (c *chain) selectInto(e *Env, v any, visit func(v any) error) error {
	if c.get != nil {
		v, err := c.get(e, v)
		if err != nil {
			return err
		}
		return visit(v)
	}
	saved := e.visit
	e.visit = visit
	err := e.fresh(func() error { return c.sel(e, v) })
	e.visit = saved
	return err
}

// SelectAll returns all visited values.
func (c *Compiled) SelectAll(e *Env, root any) ([]any, error) {
	return c.following(e).all(e, root)
}

// Transform returns root with each visited place replaced. A root that is a Struct is
// changed where it is stored, and itself returned.
func (c *Compiled) Transform(e *Env, root any) (any, error) {
	stored := e.stores
	e.stores = isStored(root)
	v, hit, err := c.following(e).xf(e, root)
	e.stores = stored
	switch {
	case err != nil:
		return nil, err
	case !hit:
		return root, nil
	case v == none:
		return nil, errors.New("None cannot remove the top-level value: navigate to a key or an element first")
	}
	if v, err = value.Nested(v); err != nil {
		return nil, &Error{Path: Brief(c.nav), Reason: err}
	}
	return v, nil
}

// arg is an argument of a navigator: a value, or the number of a Hole.
type arg struct {
	v    any
	hole int
}

func argOf(v any) arg {
	if h, ok := v.(Hole); ok {
		return arg{nil, h.N}
	}
	return arg{v, -1}
}

func (a arg) of(e *Env) any {
	if a.hole >= 0 {
		return e.Args[a.hole]
	}
	return a.v
}

func argsOf(vs []any) []arg {
	as := make([]arg, len(vs))
	for i, v := range vs {
		as[i] = argOf(v)
	}
	return as
}
