package node

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// routeRoots lists the first path segment of every HTTP route. --http-prefix must not start with one of these, because
// the node accepts requests both with and without the prefix. If the prefix were /api, a request for /api/modules could
// mean either the route /modules or the route /api/modules.
var routeRoots = []string{
	"api", "assets", "conductors", "healthz", "metrics", "modules", "nodes", "openapi.json", "operations", "readyz",
	"rest", "sign-in", "sign-out", "workers",
}

// prefixSegment matches the path segments that need no escaping in a URL, in HTML or in a cookie.
var prefixSegment = regexp.MustCompile(`^[A-Za-z0-9._~-]+$`)

// checkHTTPPrefix validates c.HTTPPrefix and normalizes it to a form such as "/rama" or "https://ops.example.org/rama".
// Both the origin and the path are optional, and there is no trailing slash.
func (c *Config) checkHTTPPrefix() error {
	invalid := func(format string, args ...any) error {
		return fmt.Errorf("--http-prefix %q: %s", c.HTTPPrefix, fmt.Sprintf(format, args...))
	}
	origin, path := "", c.HTTPPrefix
	if scheme, rest, isURL := strings.Cut(path, "://"); isURL {
		host, _, _ := strings.Cut(rest, "/")
		u, err := url.Parse(strings.ToLower(scheme + "://" + host))
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" ||
			u.Host != strings.ToLower(host) {
			return invalid("expected a path such as /rama, or a URL such as https://ops.example.org/rama")
		}
		// Remove the default port, because browsers omit it from the Origin header.
		defaultPort := map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
		origin, path = u.Scheme+"://"+strings.TrimSuffix(u.Host, defaultPort), rest[len(host):]
	}
	normalized := ""
	for segment := range strings.FieldsFuncSeq(path, func(r rune) bool { return r == '/' }) {
		switch {
		case !prefixSegment.MatchString(segment):
			return invalid("the path may contain only letters, digits and the characters / - . _ ~, as in /rama")
		case segment == "." || segment == "..":
			return invalid("the path cannot contain the segment %q", segment)
		case normalized == "" && slices.Contains(routeRoots, segment):
			return invalid("/%s is one of the node's own routes; start the prefix with another name, such as /rama", segment)
		}
		normalized += "/" + segment
	}
	c.HTTPPrefix = origin + normalized
	return nil
}
