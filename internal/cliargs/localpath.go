package cliargs

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	urlSyntax  = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9+.-]+://`)
	hostSyntax = regexp.MustCompile(`^([^/\\@:]+@)?(\w[\w.-]*|\[[0-9A-Fa-f:]+\]):`)
	// timeInName matches a file name that contains a time, such as dump-2026-01-02T10:30.jsonl. Despite its colon, such
	// a name is not a remote HOST:PATH location.
	timeInName = regexp.MustCompile(`^([^:@]*[^\d.:@])?([\d.]*\d{8})?\d?\d:[0-5]\d(\D|$)`)
)

// CheckLocal returns an error if path is a URL, or has the HOST:PATH form that scp and rsync use.
func CheckLocal(path string) error {
	kind := ""
	switch {
	case strings.HasPrefix(strings.ToLower(path), "file://"):
		return fmt.Errorf("%s is a URL: specify the path without file://", path)
	case urlSyntax.MatchString(path):
		kind = "is a URL"
	case hostSyntax.MatchString(path) && !timeInName.MatchString(path) && filepath.VolumeName(path) == "":
		kind = "has the form HOST:PATH"
	default:
		return nil
	}
	return fmt.Errorf("%s %s, but only local paths are supported: mount the remote storage, or use a local path and "+
		"copy the files with a tool such as rsync or rclone. If this is the name of a local file, write %s", path, kind,
		LocalName(path))
}

// LocalName prefixes a relative path with "./", so that it cannot be read as a remote location or a home directory.
func LocalName(path string) string { return "." + string(filepath.Separator) + path }

// ExpandHome replaces a leading ~ with the home directory. This is needed because the shell does not expand ~ in
// configuration files or in --flag=~/path.
func ExpandHome(path string) (string, error) {
	rest, ok := strings.CutPrefix(path, "~")
	if !ok {
		return path, nil
	}
	if rest != "" && !os.IsPathSeparator(rest[0]) {
		return "", fmt.Errorf("cannot expand %q: only ~ and ~/ refer to a home directory; specify an absolute path", path)
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", fmt.Errorf("cannot expand %q: %w; specify an absolute path", path, err)
	}
	return filepath.Join(home, rest), nil
}
