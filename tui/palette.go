package tui

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// palette is the command palette, a searchable list of the available actions.
type palette struct {
	open   bool
	input  *prompt.Field
	cursor int
	scroll draw.Scroll
	from   scope.Set // the group of key bindings that was active when the palette opened
}

func openPalette(from scope.Set) palette {
	return palette{open: true, input: prompt.NewField(""), from: from}
}

// actions returns the actions that match the typed text, in keymap order.
func (p *palette) actions(k keymap) []*action {
	var out []*action
	want := strings.ToLower(searchPhrase(p.input.String()))
	for _, a := range k.listed(p.from) {
		if a.id == "palette" || strings.HasPrefix(a.id, "move.") {
			continue
		}
		if strings.Contains(strings.ToLower(a.id+" "+a.long), want) {
			out = append(out, a)
		}
	}
	return out
}

// bound keeps the cursor on an action.
func (p *palette) bound(k keymap) {
	if p.open {
		p.cursor = max(0, min(p.cursor, len(p.actions(k))-1))
	}
}

// Render returns the palette's lines and its rectangle on the screen.
func (p *palette) Render(k keymap, w, h int) ([]string, rect) {
	r := rect{w: overlayWidth(w), h: max(8, min(h-4, 20))}
	r.x, r.y = (w-r.w)/2, 1
	inner, body := r.w-4, r.h-4
	as := p.actions(k)
	p.scroll.Reveal(p.cursor, body)
	p.scroll.Clamp(len(as), body)
	lines := []string{p.input.Render("> ", inner), draw.Border.Render(draw.Rule(inner))}
	if len(as) == 0 {
		lines = append(lines, "No matching commands.")
	}
	for i := p.scroll.Top; i < min(p.scroll.Top+body, len(as)); i++ {
		lines = append(lines, paletteRow(as[i], inner, i == p.cursor))
	}
	return draw.Frame("Commands", lines, r.w, r.h), r
}

func paletteRow(a *action, w int, selected bool) string {
	mark, text := "  ", a.long
	if selected {
		mark, text = draw.Current.Render(draw.HereGlyph)+" ", draw.Selected.Render(text)
	}
	if why := a.reason(); why != "" {
		if !selected {
			text = draw.Muted.Render(text)
		}
		if selected {
			text = draw.Truncate(text+draw.Muted.Render(": "+why), w-10)
		}
	}
	return draw.Justify(mark+text, " "+draw.Key.Render(a.labels()), w)
}
