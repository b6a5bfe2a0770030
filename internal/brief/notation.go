package brief

// Notation selects the text that connects the values in a description. It must be chosen before the values are
// inserted, because they can contain the same symbols.
type Notation int

// The notations.
const (
	Symbols Notation = iota
	Words            // for screen readers
)

// To precedes a new value or a destination.
func (n Notation) To() string { return n.choose(" → ", " to ") }

// At precedes a key within a value.
func (n Notation) At() string { return n.choose(" › ", " at ") }

// And separates two facts.
func (n Notation) And() string { return n.choose(" · ", ", ") }

func (n Notation) choose(symbol, word string) string {
	if n == Words {
		return word
	}
	return symbol
}
