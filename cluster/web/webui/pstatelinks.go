package webui

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/url"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
)

// This file converts places and positions in a PState to URLs, and back. The parameters are:
//
//   - task: the task to show. A search for a top-level key ignores it.
//   - key: the text to find.
//   - in: a key to open on that task, such as exact:"alice". It is repeated for each level.
//   - from or before, with on: the key and task at which the page starts, or before which it ends.
//   - last: the last page.

// Servers and proxies limit the size of a URL. A key that needs more than maxURLKeyBytes is therefore written as its
// digest and about keyStartBytes of its beginning. It is looked for among the maxScannedKeys keys that follow.
const maxURLKeyBytes, keyStartBytes, maxScannedKeys = 6000, 800, 1000

// keyParam returns the text that identifies a key in a URL.
func keyParam(key any) string {
	text, left := value.Exact(key), keyStartBytes
	if len(url.QueryEscape(text)) <= maxURLKeyBytes {
		return text
	}
	return fmt.Sprintf("%x%s", sha256.Sum256([]byte(text)), value.Exact(value.Unmarked(value.Beginning(key, &left))))
}

// parseKeyParam is the inverse of keyParam for a key of the collection at p.
func (b *pstateBody) parseKeyParam(ctx context.Context, p browse.Place, text string) (any, error) {
	digest, rest, _ := strings.Cut(text, value.ExactPrefix)
	key, err := value.ParseExact(value.ExactPrefix + rest)
	if err != nil {
		return nil, fmt.Errorf("the link has the invalid key %s; check that it was copied whole",
			value.Cut(text, value.Quoted))
	} else if digest == "" {
		return key, nil
	}
	at := browse.Position{Edge: browse.AtKey, Key: key}
	for range maxScannedKeys / pageSize {
		page, err := b.reader.Page(ctx, p, at, 0, pageSize+1)
		if err != nil {
			return nil, err
		} else if len(page.Missing) > 0 {
			return nil, fmt.Errorf("cannot look up the link's key (%s)", page.Missing)
		}
		for _, e := range page.Elements {
			at = e.Position()
			if keyParam(e.Key) == text {
				return e.Key, nil
			}
		}
		if !page.MoreAfter {
			break
		}
	}
	return nil, fmt.Errorf("the link's key is not among the first %d keys from %s; search for it",
		maxScannedKeys, formatValue(value.Quoted, key))
}

// Link returns the route of the page that shows a place.
func (b *pstateBody) Link(p browse.Place) string {
	if b.PState.IsDepot && p.Object == b.PState.Name {
		return recordRoute(b.Module, p.Object) + placeQuery(p)
	}
	return objectLink(b.Module, "pstates", p.Object) + placeQuery(p)
}

func recordRoute(module, depot string) string { return objectLink(module, "depots", depot) + "/record" }

func placeQuery(p browse.Place) string {
	route := "?task="
	if p.Task != browse.NoTask {
		route += fmt.Sprint(p.Task)
	}
	for _, key := range p.Keys {
		route += "&in=" + url.QueryEscape(keyParam(key))
	}
	return route
}

// pageLink returns the route of the elements on one side of an element: "from" or "before".
func (b *pstateBody) pageLink(p browse.Place, side string, e browse.Element) string {
	return fmt.Sprintf("%s&%s=%s&on=%d", b.Link(p), side, url.QueryEscape(keyParam(e.Key)), e.Task)
}

// locate sets b.Place from the parameters of a URL, and returns the position at which the page starts, or ends if
// backward is set.
func (b *pstateBody) locate(ctx context.Context, q url.Values) (at browse.Position, backward bool, err error) {
	for _, text := range q["in"] {
		key, err := b.parseKeyParam(ctx, b.Place, text)
		if err != nil {
			return at, false, err
		}
		b.Keys = append(b.Keys, key)
	}
	if text := q.Get("key"); text != "" {
		at, err = b.find(ctx, text)
		return at, false, err
	}
	if q.Has("last") {
		return browse.Position{Edge: browse.End}, true, nil
	}
	for _, side := range []string{"from", "before"} {
		if q.Has(side) && q.Has("on") {
			at = browse.Position{Edge: browse.AtKey, Task: int(number(q, "on"))}
			at.Key, err = b.parseKeyParam(ctx, browse.Place{Object: b.Object, Task: at.Task, Keys: b.Keys}, q.Get(side))
			return at, side == "before", err
		}
	}
	return at, false, nil
}
