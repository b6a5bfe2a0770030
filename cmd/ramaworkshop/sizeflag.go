package main

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
)

// sizeFlag is a number of bytes that is written with a binary unit, such as 512MB.
type sizeFlag struct{ bytes *int64 }

var sizeSyntax = regexp.MustCompile(`^(\d+(?:\.\d+)?) ?([kmgt])i?b?$`)

// Set implements pflag.Value.
func (f sizeFlag) Set(text string) error {
	m := sizeSyntax.FindStringSubmatch(strings.ToLower(strings.TrimSpace(text)))
	if m == nil {
		return errors.New("expected a number and a unit, such as 512MB or 1.5GB")
	}
	n, _ := strconv.ParseFloat(m[1], 64) // the syntax is valid, and an overflow returns infinity
	n *= float64(int64(1) << (10 * (1 + strings.Index("kmgt", m[2]))))
	if n < 1 || n > 1<<50 {
		return errors.New("the size must be greater than 0 and at most 1024TB")
	}
	*f.bytes = int64(n)
	return nil
}

// String implements pflag.Value.
func (f sizeFlag) String() string {
	return strconv.FormatFloat(float64(*f.bytes)/(1<<20), 'f', -1, 64) + "MB"
}

// Type implements pflag.Value.
func (sizeFlag) Type() string { return "size" }
