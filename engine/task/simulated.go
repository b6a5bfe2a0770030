package task

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// crosses reports whether a message goes over a network, which may lose it.
func (g *simPool) crosses(sender int, m Message) bool {
	outside := sender <= FromClient
	if f, ok := m.(fragile); ok {
		return f.breaks(outside, !outside && g.env.Program.ThreadOf(sender) != g.env.Program.ThreadOf(m.Dest()))
	}
	return outside && ReplyOf(m) != nil
}

// through returns a message as it is when it has gone through the codec.
func (g *simPool) through(m Message, reply Reply) (Message, error) {
	if kept := withReferences(m); kept != nil {
		return kept, nil
	}
	var local []*path.Func // functions that cannot travel stay with the message
	b, err := EncodeMessage(nil, g.env.Program, m, func(f *path.Func) (string, error) {
		if unitFunc(f.Name) != nil {
			return f.Name, nil
		}
		local = append(local, f)
		return fmt.Sprintf("local %d", len(local)-1), nil
	})
	if err != nil {
		return nil, err
	}
	out, err := DecodeMessage(b, g.env.Program, reply, func(name string) (*path.Func, error) {
		if f := unitFunc(name); f != nil {
			return f, nil
		}
		i := 0
		if _, err := fmt.Sscanf(name, "local %d", &i); err != nil || i >= len(local) {
			return nil, fmt.Errorf("unknown function %s", name)
		}
		return local[i], nil
	})
	if a, ok := m.(*Append); ok && err == nil {
		out.(*Append).after = a.after
	}
	return out, err
}
