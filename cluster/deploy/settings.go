package deploy

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// Changes lists the module settings to set and to remove.
type Changes struct {
	Set   map[string]string
	Unset []string
}

func (c Changes) empty() bool { return len(c.Set)+len(c.Unset) == 0 }

// apply returns the given settings with the changes applied. It does not modify its argument.
func (c Changes) apply(current map[string]string) (map[string]string, error) {
	if c.empty() {
		return current, nil
	}
	next := map[string]string{}
	maps.Copy(next, current)
	for _, key := range c.Unset {
		if _, ok := current[key]; !ok {
			return nil, fmt.Errorf("--unset %s: the module has no such setting%s", key,
				suggest(key, slices.Sorted(maps.Keys(current)), "its settings are"))
		}
		delete(next, key)
	}
	maps.Copy(next, c.Set)
	return next, meta.Deployment{Settings: next}.Check()
}

// suggest returns the end of an error message about an unknown setting. It names the most similar known key, or lists
// all known keys if none is similar.
func suggest(key string, known []string, listPrefix string) string {
	if closest := near.Name(key, known); closest != "" {
		return fmt.Sprintf("; did you mean %s?", closest)
	} else if len(known) > 0 {
		return fmt.Sprintf("; %s %s", listPrefix, strings.Join(known, ", "))
	}
	return ""
}
