package nodeconfig

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

// defaultDataParent is where a node creates its data directory if --data is not given.
const defaultDataParent = "ramaworkshop-data"

// candidatePaths returns the absolute paths that a configured path could mean. A relative path could be relative to the
// working directory, or to the directory of the configuration file.
func candidatePaths(path, configFile string) []string {
	paths := []string{path}
	if configFile != "" && !filepath.IsAbs(path) {
		paths = append(paths, filepath.Join(filepath.Dir(configFile), path))
	}
	for i, p := range paths {
		if abs, err := filepath.Abs(p); err == nil {
			paths[i] = abs
		}
	}
	return paths
}

// linkedCandidates returns the extra locations that a relative path could mean when configFile is a symbolic link. For
// example, if configFile links to /srv/node.conf, the path "data" could mean /srv/data.
func linkedCandidates(path, configFile string) (paths []string) {
	if path == "" || filepath.IsAbs(path) {
		return nil
	}
	// Follow at most 40 symbolic links, to guard against a cycle.
	for range 40 {
		target, err := os.Readlink(configFile)
		if err != nil {
			break
		}
		dir, err := filepath.EvalSymlinks(filepath.Dir(configFile))
		if err != nil {
			break
		}
		if configFile = target; !filepath.IsAbs(target) {
			configFile = filepath.Join(dir, target)
		}
		paths = append(paths, candidatePaths(path, configFile)[1])
	}
	return paths
}

// dirsWithData returns the distinct directories among dirs that contain a node's data.
func dirsWithData(dirs []string) (found []string) {
	for _, dir := range dirs {
		if node.HasData(dir) && !slices.ContainsFunc(found, func(f string) bool { return isSameDir(f, dir) }) {
			found = append(found, dir)
		}
	}
	return found
}

// otherCandidate returns the first path that refers to a different location than paths[0], or "" if there is none. The
// paths need not exist.
func otherCandidate(paths []string) string {
	for _, p := range paths {
		a, b := paths[0], p
		for a != b && !isSameDir(a, b) {
			if filepath.Base(a) != filepath.Base(b) || filepath.Dir(a) == a {
				return p
			}
			a, b = filepath.Dir(a), filepath.Dir(b)
		}
	}
	return ""
}

func isSameDir(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}

// InputPath finds an existing file or directory. It tries path as given, and then in other places, such as next to
// configFile. If it finds nothing, it returns path with ~ expanded; this is not an error.
func InputPath(path, configFile string) (string, error) {
	if _, err := os.Stat(path); err == nil || path == "" {
		return path, nil
	}
	if err := cliargs.CheckLocal(path); err != nil {
		return "", err
	}
	path, err := cliargs.ExpandHome(path)
	if err != nil {
		return "", err
	}
	for _, p := range slices.Concat(candidatePaths(path, configFile), linkedCandidates(path, configFile)) {
		if _, err := os.Stat(p); err == nil {
			return p, nil
		}
	}
	return path, nil
}

// dataDir selects the data directory of the node with the given name.
//
// The configured path may be ambiguous. For example, "data" could be relative to the working directory or to the
// configuration file. dataDir then picks the directory that already holds a node's data, and returns a warning. It
// fails if several of the directories hold data, or if none does. If no path is configured, the default is used even if
// it holds no data yet. These rules keep a node from starting an empty cluster by mistake.
func (s Settings) dataDir(name string) (dir, warning string, err error) {
	v := s.values["data"]
	origin, base := cmp.Or(v.origin, "--data"), s.baseFile("data")
	path, pathErr := cliargs.ExpandHome(v.value)
	switch {
	case v.err != nil:
		pathErr = v.err
	case cliargs.CheckLocal(v.value) != nil:
		pathErr = cliargs.CheckLocal(v.value)
	case v.value == "" && v.inFile:
		pathErr = errors.New("data has no value; specify a directory, or remove the line")
	case v.value == "" && s.dataInFile && !v.inFile:
		pathErr = fmt.Errorf("the empty value overrides the data directory in %s; remove it, or specify a directory",
			s.file)
	case !v.inFile && strings.IndexAny(v.value, `"'`) == 0:
		pathErr = fmt.Errorf("the path %s starts with a quote; remove the quotes", v.value)
	case !v.inFile && strings.TrimSpace(v.value) != v.value:
		pathErr = fmt.Errorf("the path %q starts or ends with white space; remove it", v.value)
	}
	if v.raw == "" {
		path = filepath.Join(defaultDataParent, name)
	}
	var primary []string
	if path != "" {
		primary = candidatePaths(path, base)
	}
	candidates := primary
	if v.raw != "" {
		candidates = slices.Concat(primary, candidatePaths(v.raw, base))
	}
	linked := linkedCandidates(path, base)
	found := dirsWithData(candidates)
	// If the configuration file is a symbolic link, look for data next to its target. This is only a fallback, because
	// finding two data directories is an error.
	if len(found) == 0 {
		found = dirsWithData(slices.Concat(linked, linkedCandidates(v.raw, base)))
	}
	alternative := otherCandidate(slices.Concat(primary, linked))
	switch {
	case len(found) > 1:
		return "", "", fmt.Errorf("%s: the data directory is ambiguous, because both %q and %q contain a node's data; "+
			"specify the one to use as an absolute path without a trailing comment, or move the other one away",
			origin, found[0], found[1])
	case len(found) == 1 && pathErr == nil && found[0] == primary[0] && alternative == "":
		return found[0], "", nil
	case len(found) == 1:
		return found[0], fmt.Sprintf("%s: using the existing data directory %q; to remove this warning, specify its "+
			"absolute path, in single quotes if it has special characters", origin, found[0]), nil
	case pathErr != nil:
		return "", "", fmt.Errorf("%s: %w", origin, pathErr)
	// The configuration file has no "data" setting, so the data directory depends on where the node is started. This is
	// only a warning, because the setting is optional.
	case alternative != "" && v.raw == "":
		return primary[0], fmt.Sprintf("%s does not set data, so a new, empty data directory is created in the "+
			"working directory: %q; set data to an absolute path, or the node will not find it if it starts elsewhere",
			base, primary[0]), nil
	case alternative != "":
		return "", "", fmt.Errorf("%s: the relative path %q could mean %q or %q, and neither contains a node's data; "+
			"specify an absolute path", origin, path, primary[0], alternative)
	}
	if other := misnamedData(primary[0]); other != "" {
		return "", "", fmt.Errorf("%s: %q contains no node data, but %q does; rename that directory, or specify it in "+
			"single quotes", origin, primary[0], other)
	}
	return primary[0], "", nil
}

// misnamedData looks for node data under a garbled form of dir's name, such as "data # comment" for "data". It returns
// that directory, or "".
//
// Earlier releases created such names, because they did not strip quotes and comments from the configured path.
func misnamedData(dir string) string {
	entries, _ := os.ReadDir(filepath.Dir(dir)) // the parent need not exist
	for _, e := range entries {
		other := filepath.Join(filepath.Dir(dir), e.Name())
		if name, err := configValue(e.Name()); err == nil && name == filepath.Base(dir) && node.HasData(other) {
			return other
		}
	}
	return ""
}

// checkHostName returns an error if the host seems to have been renamed. The default data directory (dir) is named
// after the host, so after a rename the node would start without its data.
func checkHostName(host, dir string) error {
	if node.HasData(dir) {
		return nil
	}
	entries, _ := os.ReadDir(filepath.Dir(dir)) // the parent does not exist before the first start
	for _, e := range entries {
		if other := filepath.Join(filepath.Dir(dir), e.Name()); node.HasData(other) {
			return fmt.Errorf("the host name is %s, but the existing data in %s belongs to another node name: add --name %s "+
				"to use that data, or --name %s to start a new, empty node", host, other, e.Name(), host)
		}
	}
	return nil
}
