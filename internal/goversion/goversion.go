// Package goversion states which versions of Go the project supports. Importing it makes a build with a newer Go fail
// with instructions.
package goversion

import (
	"go/version"
	"regexp"
	"runtime"
	"strings"
)

const (
	// Language is the language version of interpreted programs, whichever Go built the interpreter.
	Language = "go1.26"
	// Newest is the newest tested toolchain that needs no build tag.
	Newest = "go1.27.3"
	// Select is the command that makes a newer go command use Newest. It works in every shell.
	Select = "go env -w GOTOOLCHAIN=" + Newest + "+auto"
	// Tag is the build tag without which cockroachdb/swiss does not compile in releases after Newest.
	Tag = "untested_go_version"
	// Tagged is the newest release that is tested with Tag.
	Tagged = "go1.28"
)

func after(v, release string) bool { return version.Compare(lang(v), lang(release)) > 0 }

// lang returns the major release of a version, which a distributor's note may follow.
func lang(v string) string {
	v, _, _ = strings.Cut(v, " ")
	return version.Lang(v)
}

// NeedsTag reports whether a version such as "go1.30.1" compiles the library only with Tag.
func NeedsTag(v string) bool { return after(v, Newest) }

// TooNew reports whether a version is later than every tested release, and than the one that the user chose for
// building this program.
func TooNew(v string) bool { return after(v, Tagged) && after(v, runtime.Version()) }

// Flags returns the value of GOFLAGS with which version v compiles the library, given the user's value. It does not add
// Tag if v is too new, because swiss depends on the runtime's internals.
func Flags(v, goflags string) string {
	if !NeedsTag(v) || TooNew(v) {
		return goflags
	}
	return strings.TrimSpace(goflags + " -tags=" + strings.Join(append(Tags(goflags), Tag), ","))
}

var tagsFlag = regexp.MustCompile(`(?:^|\s)(?:--?tags=(\S*)|["']--?tags=([^"']*))`)

// Tags returns the build tags in a value of GOFLAGS.
func Tags(goflags string) (tags []string) {
	for _, m := range tagsFlag.FindAllStringSubmatch(goflags, -1) { // the last -tags flag wins
		tags = strings.Fields(strings.ReplaceAll(m[1]+m[2], ",", " "))
	}
	return tags
}
