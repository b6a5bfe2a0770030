package prompt

import (
	"context"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
)

type hintConsole struct {
	Console
	text string
}

func (c hintConsole) Hint(context.Context, string) live.Hint { return live.Hint{Text: c.text} }

func TestEmptyHintIsNewsOnlyAfterAnother(t *testing.T) {
	p := New(t.Context(), Options{})
	for _, c := range []struct {
		input, hint string
		news, taken bool
	}{
		{"a", "", false, true},
		{"ab", "hint", true, true},
		{"abc", "", true, false}, // the next key discards it
		{"abcd", "", true, true},
		{"abcde", "", false, true},
		{"abcde", "hint", true, true},
		{"abcde", "", true, true},
	} {
		p.requestHint(c.input, p.hint)
		if err := p.hintJob(c.input).do(t.Context(), hintConsole{text: c.hint}); err != nil {
			t.Fatal(err)
		}
		if news := len(p.finished) > 0; news != c.news {
			t.Errorf("%+v: got news: %v", c, news)
		} else if news {
			<-p.finished
		}
		if c.taken {
			p.Take()
		}
	}
}
