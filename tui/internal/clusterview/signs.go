package clusterview

import (
	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

const workerServing = status.Condition(meta.Serving)

const leaderGlyph, followerGlyph = "★", "○"

// glyphs lists the symbols for the conditions of workers and replicas, the most urgent first.
var glyphs = []string{"✗", isolatedSign.glyph, "?", "!", draw.BusyGlyph, leaderGlyph, "●", followerGlyph, "□"}

// sign is the symbol and colour that represent a condition of a worker or replica.
type sign struct {
	glyph string
	style lipgloss.Style
}

func (s sign) draw() string { return s.style.Render(s.glyph) }

// isolatedSign marks a node that is running but cut off by a network partition. The node's processes get the same
// sign.
var isolatedSign = sign{"◇", draw.Warning}

var signs = map[status.Condition]sign{
	workerServing:                   {"●", draw.Success},
	status.Leader:                   {leaderGlyph, draw.Success},
	status.Follower:                 {followerGlyph, draw.Muted},
	status.Unknown:                  {"?", draw.Warning},
	status.UnderReplicated:          {"!", draw.Warning},
	status.Electing:                 {draw.BusyGlyph, draw.Changed},
	status.Joining:                  {draw.BusyGlyph, draw.Warning},
	status.CatchingUp:               {draw.BusyGlyph, draw.Warning},
	status.Condition(meta.Starting): {draw.BusyGlyph, draw.Warning},
	status.Condition(meta.Prepared): {draw.BusyGlyph, draw.Warning},
	status.Condition(meta.Copied):   {draw.BusyGlyph, draw.Warning},
	status.NotResponding:            {"✗", draw.Failure},
	status.Unreachable:              {"✗", draw.Failure},
	status.CannotStart:              {"✗", draw.Failure},
	status.NoQuorum:                 {"✗", draw.Failure},
	status.Stalled:                  {"✗", draw.Failure},
	status.Partitioned:              {"✗", draw.Failure},
	status.Damaged:                  {"✗", draw.Failure},
	status.Condition(meta.Down):     {"✗", draw.Failure},
	status.Condition(meta.Lost):     {"✗", draw.Failure},
	status.Condition(meta.Ended):    {"□", draw.Muted},
}
