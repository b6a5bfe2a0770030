package batch

import (
	"fmt"
	"slices"
	"strings"
)

// String formats the plan as an outline: the title of each Piece, followed by its indented nodes.
func (p *Plan) String() string {
	var b strings.Builder
	for _, pc := range p.Pieces {
		fmt.Fprintf(&b, "%s\n", pc.Title())
		pc.printNode(&b, pc.Nodes[0], "  ", map[*Node]bool{})
	}
	return b.String()
}

// Title returns a heading that says when the piece runs, such as "round 1, once".
func (p *Piece) Title() string {
	when := "once"
	if b := p.Nodes[0].Buffer; b != nil {
		when = "for each row of " + b.String()
	}
	return fmt.Sprintf("round %d, %s", p.Round+1, when)
}

// Name returns the buffer's name in diagrams.
func (b *Buffer) Name() string {
	return fmt.Sprintf("%s %d", [...]string{"join", "parts", "total"}[b.Kind], b.N)
}

// Label returns the buffer's name with its join keys or aggregators, as in "join 1 by *user".
func (b *Buffer) Label() string {
	if b.Kind == Join {
		return b.Name() + " by " + strings.Join(b.Keys, " ")
	}
	return b.String()
}

// String describes the buffer and its contents.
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

// String lists the table's aggregators and grouping keys.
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

// printNode prints n and its successors. A node that has already been printed is not expanded again.
func (p *Piece) printNode(b *strings.Builder, n *Node, indent string, printed map[*Node]bool) {
	for {
		printed[n] = true
		if text := n.String(); text != "" {
			fmt.Fprintf(b, "%s%s\n", indent, text)
		}
		next := slices.DeleteFunc(slices.Clone(n.successors), func(t *Node) bool {
			return !slices.Contains(p.Nodes, t)
		})
		if len(next) == 1 && !printed[next[0]] {
			n = next[0]
			continue
		}
		for i, t := range next {
			fmt.Fprintf(b, "%sbranch %d\n", indent, i+1)
			if printed[t] {
				fmt.Fprintf(b, "%s  %s, as above\n", indent, t)
				continue
			}
			p.printNode(b, t, indent+"  ", printed)
		}
		return
	}
}

// String describes the node. It returns "" if the node's Kind is Start or Rows.
func (n *Node) String() string {
	switch n.Kind {
	case Do:
		return formatBinding(n.Stmt.Binds, n.Stmt.Text)
	case Out:
		return formatBinding(n.Stmt.Streams[n.Stream].Binds, "stream "+n.Stmt.Streams[n.Stream].Place)
	case Merge:
		return "unified"
	case Go:
		return "to the task of " + strings.Join(n.Vars, " ")
	case Put:
		return strings.Join(append(slices.Clone(n.Vars), "into", n.Buffer.Name()), " ")
	case Return:
		return formatBinding(n.Stmt.Binds, strings.Join(n.Stmt.Outs, " ")+" of "+n.Stmt.Text)
	}
	return ""
}

func formatBinding(binds []string, text string) string {
	if len(binds) == 0 {
		return text
	}
	return strings.Join(binds, " ") + " ← " + text
}
