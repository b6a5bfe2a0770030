// Package bytesize parses and formats the sizes of files and memory. Parsing and formatting both use binary units (1 kB
// is 1,024 bytes), so a configured "512MB" is displayed as "512 MB".
package bytesize

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

var syntax = regexp.MustCompile(`^(\d+(?:\.\d+)?) ?([kmgt])i?b?$`)

// Parse returns the number of bytes in a size such as "512MB" or "1.5 GiB".
func Parse(text string) (int64, error) {
	m := syntax.FindStringSubmatch(strings.ToLower(strings.TrimSpace(text)))
	if m == nil {
		return 0, errors.New("expected a number and a unit, such as 512MB or 1.5GB")
	}
	// The error can be ignored, because the pattern has already checked the syntax. On overflow, n is infinity, which
	// the range check below rejects.
	n, _ := strconv.ParseFloat(m[1], 64)
	n *= float64(int64(1) << (10 * (1 + strings.Index("kmgt", m[2]))))
	if n < 1 || n > 1<<50 {
		return 0, errors.New("the size must be greater than 0 and at most 1024TB")
	}
	return int64(n), nil
}

// Format returns a size with about three significant digits, such as "1.5 GB".
func Format[N int | int64 | float64](bytes N) string {
	n, units := float64(bytes), []string{"B", "kB", "MB", "GB", "TB"}
	for n >= 1023.5 && len(units) > 1 {
		n, units = n/1024, units[1:]
	}
	if n >= 100 {
		return fmt.Sprintf("%.0f %s", n, units[0])
	}
	return fmt.Sprintf("%.3g %s", n, units[0])
}
