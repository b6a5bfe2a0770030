package fast

import (
	"reflect"
	"sync"
)

// frame holds the variables of one call. Frames are reused, so no pointer into one may outlive the call.
type frame struct {
	nums  []int64
	strs  []string
	boxes []any
	// refs holds the variables whose types do not fit the slices above. Its values are addressable, and are allocated
	// together with the frame.
	refs []reflect.Value

	values []reflect.Value // the arguments or results of the latest call through reflection
	// peer is the frame on the other side of a call. A callee reads its arguments from there, and a caller reads the
	// results.
	peer *frame
}

// step is a compiled statement without control flow.
type step = func(*frame)

// instruction is a statement or a jump. It has one of four forms:
//
//   - stmt is set: run stmt.
//   - cond is set: jump to target if cond is false.
//   - flag is set: jump to target if *flag is 0.
//   - none is set: jump to target.
type instruction struct {
	stmt   step
	cond   func(*frame) int64
	flag   *int64
	target *label
}

// label is the index of an instruction.
type label struct{ pc int }

// function is a compiled function or closure.
//
// If isMaker is set, it is a closure. To create the closure, call the value field with the captured variables.
type function struct {
	name    string
	value   reflect.Value // the function as a callable Go value
	typ     reflect.Type
	isMaker bool
	code    []instruction
	unwind  func(name string)

	params, results []expr
	// setCaptured copies frame.values into the captured variables. setParams copies frame.values into the parameters.
	setCaptured, setParams []step
	getResults             []func(*frame) reflect.Value // each function copies one result out of the frame

	nums, strs, boxes int // the lengths of frame.nums, frame.strs and frame.boxes
	refs              []reflect.Type
	frames            sync.Pool
}

func (fn *function) acquire() *frame {
	if f, ok := fn.frames.Get().(*frame); ok {
		return f
	}
	f := &frame{nums: make([]int64, fn.nums), strs: make([]string, fn.strs), boxes: make([]any, fn.boxes),
		refs: make([]reflect.Value, len(fn.refs))}
	for i, t := range fn.refs {
		f.refs[i] = reflect.New(t).Elem()
	}
	return f
}

// release returns a frame to the pool. It first clears the frame, so that the pool does not keep the program's data
// alive.
func (fn *function) release(f *frame) {
	clear(f.strs)
	clear(f.boxes)
	for _, v := range f.refs {
		v.SetZero()
	}
	f.values, f.peer = nil, nil
	fn.frames.Put(f)
}

func (fn *function) run(f *frame) {
	returned := false
	defer func() {
		if !returned {
			fn.unwind(fn.name)
		}
	}()
	for code, pc := fn.code, 0; pc < len(code); {
		in := &code[pc]
		pc++
		if in.stmt != nil {
			in.stmt(f)
		} else if in.flag != nil {
			if *in.flag == 0 {
				pc = in.target.pc
			}
		} else if in.cond == nil || in.cond(f) == 0 {
			pc = in.target.pc
		}
	}
	returned = true
}

func runAll(steps []step, f *frame) {
	for _, do := range steps {
		do(f)
	}
}

// closure is a function with the values of its captured variables.
type closure struct {
	fn       *function
	captured []reflect.Value
}

// enter acquires a frame and copies the captured variables into it. The caller must then set the parameters.
func (c closure) enter() *frame {
	f := c.fn.acquire()
	f.values = c.captured
	runAll(c.fn.setCaptured, f)
	return f
}

// funcValue returns a Go function that calls c.
func (c closure) funcValue() reflect.Value {
	fn := c.fn
	if adapter := adapters()[fn.typ]; adapter != nil {
		return reflect.ValueOf(adapter(c))
	}
	return reflect.MakeFunc(fn.typ, func(args []reflect.Value) []reflect.Value {
		f := c.enter()
		f.values = args
		runAll(fn.setParams, f)
		fn.run(f)
		out := make([]reflect.Value, len(fn.getResults))
		for i, getResult := range fn.getResults {
			out[i] = getResult(f)
		}
		fn.release(f)
		return out
	})
}
