package batch

import (
	"fmt"
	"slices"
	"strings"
)

// String tells the plan: its pieces in order, each with what its rows come to.
func (p *Plan) String() string {
	var b strings.Builder
	for _, pc := range p.Pieces {
		fmt.Fprintf(&b, "%s\n", pc.Title())
		pc.tell(&b, pc.Nodes[0], "  ", map[*Node]bool{})
	}
	return b.String()
}

// Title says when a piece runs, and for what.
func (p *Piece) Title() string {
	for_ := "once"
	if b := p.Nodes[0].Buffer; b != nil {
		for_ = "for each row of " + b.String()
	}
	return fmt.Sprintf("round %d, %s", p.Round+1, for_)
}

// Name is what pictures call a buffer.
func (b *Buffer) Name() string {
	return fmt.Sprintf("%s %d", [...]string{"join", "parts", "total"}[b.Kind], b.N)
}

// Label is Name, with what its rows are for.
func (b *Buffer) Label() string {
	if b.Kind == Join {
		return b.Name() + " by " + strings.Join(b.Keys, " ")
	}
	return b.String()
}

// String names a buffer and says what it has.
func (b *Buffer) String() string {
	if b.Kind == Join {
		text := b.Name() + " by " + strings.Join(b.Keys, " ")
		for i, s := range b.Sides {
			sep := ", and "
			if i == 0 {
				sep = ": "
			}
			vars := strings.Join(s.Vars, " ")
			if vars == "" {
				vars = "no other variables"
			}
			if s.Optional {
				vars += " or nil"
			}
			text += sep + vars
		}
		return text
	}
	var ts []string
	for _, t := range b.Tables {
		ts = append(ts, t.String())
	}
	return b.Name() + ": " + strings.Join(ts, "; ")
}

// String names the aggregators, and what they are kept apart by.
func (t Table) String() string {
	var names []string
	for _, a := range t.Aggs {
		names = append(names, a.Text)
	}
	text := strings.Join(names, ", ")
	if len(t.Keys) > 0 {
		text += " by " + strings.Join(t.Keys, " ")
	}
	return text
}

// tell writes what the rows of a node come to. A node that was told is only named.
func (p *Piece) tell(b *strings.Builder, n *Node, indent string, told map[*Node]bool) {
	for {
		told[n] = true
		if text := n.String(); text != "" {
			fmt.Fprintf(b, "%s%s\n", indent, text)
		}
		next := slices.DeleteFunc(slices.Clone(n.to), func(t *Node) bool { return !slices.Contains(p.Nodes, t) })
		if len(next) == 1 && !told[next[0]] {
			n = next[0]
			continue
		}
		for i, t := range next {
			fmt.Fprintf(b, "%sbranch %d\n", indent, i+1)
			if told[t] {
				fmt.Fprintf(b, "%s  %s, as above\n", indent, t)
				continue
			}
			p.tell(b, t, indent+"  ", told)
		}
		return
	}
}

// String says what a node does, "" for one that only begins a piece.
func (n *Node) String() string {
	switch n.Kind {
	case Do:
		return bound(n.Stmt.Binds, n.Stmt.Text)
	case Out:
		return bound(n.Stmt.Streams[n.Stream].Binds, "stream "+n.Stmt.Streams[n.Stream].Place)
	case Merge:
		return "unified"
	case Go:
		return "to the task of " + strings.Join(n.Vars, " ")
	case Put:
		return strings.Join(append(slices.Clone(n.Vars), "into", n.Buffer.Name()), " ")
	case Return:
		return bound(n.Stmt.Binds, strings.Join(n.Stmt.Outs, " ")+" of "+n.Stmt.Text)
	}
	return ""
}

func bound(binds []string, text string) string {
	if len(binds) == 0 {
		return text
	}
	return strings.Join(binds, " ") + " ← " + text
}
