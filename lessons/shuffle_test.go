package lessons

import (
	"slices"
	"testing"
)

func TestShuffledMovesTheRightChoiceUnlessAllAreNumbers(t *testing.T) {
	numeric := 0
	for _, l := range (*Route)(nil).Order(All()) {
		if l.MayAsk() != (len(l.Page().Questions) > 0) {
			t.Errorf("MayAsk is %v for %s", l.MayAsk(), l.ID)
		}
		for _, q := range l.Page().Questions {
			before, _ := q.Shuffled(0)
			if before.Right != q.Right {
				t.Errorf("%s is shuffled the first time", q.At)
			}
			isNumeric := !slices.ContainsFunc(q.Choices, func(c Choice) bool {
				return slices.ContainsFunc([]byte(c.words()), func(b byte) bool { return b > '9' || b < ',' })
			})
			if isNumeric {
				numeric++
			}
			for answered := 1; answered < 8; answered++ {
				shown, order := q.Shuffled(answered)
				for i, c := range shown.Choices {
					if c.Reason.Words() != q.Choices[order[i]].Reason.Words() || (i == shown.Right) != (order[i] == q.Right) {
						t.Errorf("%s: choice %d is not the author's choice %d", q.At, i, order[i])
					}
				}
				if isNumeric && !slices.IsSorted(order) || !isNumeric && shown.Right == before.Right {
					t.Errorf("%s: after %d answers, the order is %v", q.At, answered, order)
				}
				before = shown
			}
		}
	}
	if numeric == 0 {
		t.Error("no question has only numbers")
	}
}
