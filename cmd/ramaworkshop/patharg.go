package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// pathUse describes what a command does with a path argument.
type pathUse struct {
	// format describes what the command writes to the path, such as "JSON Lines". If format is "", the path's extension
	// is not checked.
	format string
	// extensions lists the file extensions that suit the format, such as ".jsonl". If the path has the extension of
	// another format (see otherFormats), the command prints a warning.
	extensions []string
	// isBackup is true if the path names a backup directory.
	isBackup bool
	// optional is true if passing "" is the same as omitting the flag. Scripts may rely on that.
	optional bool
}

var (
	jsonLinesFile = pathUse{format: "JSON Lines", extensions: []string{".jsonl", ".ndjson", ".txt", ".gz"}, optional: true}

	// pathFlags lists the flags that take a path. A key is "FLAG" or "COMMAND FLAG" (see flagRule). The serve command
	// resolves its own paths, in nodepaths.go.
	pathFlags = map[string]pathUse{
		"dir": {}, "tls-dir": {}, "data": {}, "deploy source": {}, "repl source": {optional: true}, "append file": {},
		"export file": jsonLinesFile, "run journal": jsonLinesFile, "link library": {},
		"profile output": {format: "a pprof profile", extensions: []string{".gz"}, optional: true},
		"backup to":      {format: "a directory of backups", isBackup: true}, "restore from": {isBackup: true},
	}
	// pathOperands lists the positional arguments that take a path, by their placeholder in a command's Use line. The
	// key "FILE" applies to every command, and "progress export FILE" only to "progress export".
	pathOperands = map[string]pathUse{
		"FILE": {}, "FILE.go": {}, "DIR": {}, "FOLDER": {}, "SOURCE": {}, "COURSE": {}, "COURSE/CHAPTER/EXERCISE": {},
		"progress export FILE": {format: "JSON", extensions: []string{".json", ".jsonl", ".txt"}},
	}
	// otherFormats lists the file extensions that imply a particular format. It is used to detect a misleading file
	// name, such as a .csv name for a file that holds JSON.
	otherFormats = strings.Fields(`.json .jsonl .ndjson .txt .csv .tsv .psv .xls .xlsx .ods .parquet .avro .orc .arrow
		.feather .xml .yaml .yml .toml .edn .bson .cbor .msgpack .sql .db .sqlite .sqlite3 .html .htm .md .pdf .svg .png
		.gz .gzip .tgz .tar .zip .7z .rar .zst .zstd .xz .bz2 .lz4 .br .sz .snappy .gpg .age`)
)

// takesClassURL is the annotation of a command whose operand is either a directory or the URL of a class.
const takesClassURL = "takes-class-url"

// resolvePaths expands ~ in every flag and argument that takes a path, overwriting the original value. It rejects a
// path that looks remote, such as host:file.
func resolvePaths(cmd *cobra.Command, args []string) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		use, ok := flagRule(pathFlags, cmd, f.Name)
		if !ok || err != nil || cmd.Name() == "serve" {
			return
		}
		value := f.Value
		if r, ok := value.(*repeatable); ok {
			value = r.Value
		}
		if use.optional && value.String() == "" {
			printLine(cmd.ErrOrStderr(), "Warning: ignoring --%s, because its value is empty.", f.Name)
		}
		var path string
		if path, err = use.resolve(value.String(), cmd.ErrOrStderr()); err != nil {
			err = fmt.Errorf("--%s: %w", f.Name, err)
		} else {
			err = value.Set(path)
		}
	})
	if _, ok := cmd.Annotations[takesClassURL]; ok {
		if err == nil && len(args) > 0 && !workshop.IsShareURL(args[0]) {
			args[0], err = pathUse{}.resolve(args[0], cmd.ErrOrStderr())
		}
		return err
	}
	words := strings.Fields(cmd.Use)[1:]
	for i := 0; i < len(args) && len(words) > 0 && err == nil; i++ {
		word := strings.TrimRight(strings.Trim(words[min(i, len(words)-1)], "[]"), ".")
		word, _, _ = strings.Cut(word, "|")
		isExercisePath := word == "ID" && strings.HasPrefix(args[i], "~")
		if use, ok := flagRule(pathOperands, cmd, word); ok || isExercisePath {
			args[i], err = use.resolve(args[i], cmd.ErrOrStderr())
		}
	}
	return err
}

// resolve validates a path argument, and returns it with ~ expanded. It rejects a path that looks remote, such as
// host:file. It warns if the file extension does not suit the format that the command writes.
func (u pathUse) resolve(path string, warnings io.Writer) (string, error) {
	if u.isBackup && path == "-" {
		return "", fmt.Errorf("a backup is a directory, so it cannot be streamed: specify a directory, or %s for one of "+
			"that name", localName(path))
	}
	// Reject a path that looks remote, such as host:file. As an exception, allow reading an existing local file with
	// such a name, because an earlier release may have created it.
	if err := checkLocal(path); err != nil && (u.format != "" || u.isBackup || !exists(path)) {
		return "", err
	}
	expanded, err := expandHome(path)
	switch literal := expanded != path && exists(path); {
	case literal && err != nil:
	case err != nil:
		return "", err
	case literal && !exists(expanded):
		printLine(warnings, "Warning: using %s, because it exists and %s does not.", localName(path), expanded)
		path = localName(path)
	case literal:
		printLine(warnings, "Warning: using %s. To use the one in the current directory, write %s.", expanded,
			localName(path))
		fallthrough
	default:
		path = expanded
	}
	if extension := u.misleadingExtension(path); extension != "" {
		printLine(warnings, "Warning: %s will be %s, although its name has the extension %s.", path, u.format, extension)
	}
	return path, nil
}

// misleadingExtension returns the path's extension if it does not match the output format, such as ".csv" for JSON
// output. Otherwise it returns "".
func (u pathUse) misleadingExtension(path string) string {
	for name := strings.ToLower(filepath.Base(path)); u.format != ""; name = strings.TrimSuffix(name, ".gz") {
		extension := filepath.Ext(name)
		if slices.Contains(otherFormats, extension) && !slices.Contains(u.extensions, extension) {
			return extension
		} else if extension != ".gz" {
			break
		}
	}
	return ""
}

var (
	urlSyntax  = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9+.-]+://`)
	hostSyntax = regexp.MustCompile(`^([^/\\@:]+@)?(\w[\w.-]*|\[[0-9A-Fa-f:]+\]):`)
	// timeInName matches a file name that contains a time, such as dump-2026-01-02T10:30.jsonl. Despite its colon, such
	// a name is not a remote HOST:PATH location.
	timeInName = regexp.MustCompile(`^([^:@]*[^\d.:@])?([\d.]*\d{8})?\d?\d:[0-5]\d(\D|$)`)
)

// checkLocal returns an error if path is a URL, or has the HOST:PATH form that scp and rsync use.
func checkLocal(path string) error {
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
		localName(path))
}

// localName prefixes a relative path with "./", so that it cannot be read as a remote location or a home directory.
func localName(path string) string { return "." + string(filepath.Separator) + path }

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// expandHome replaces a leading ~ with the home directory. This is needed because the shell does not expand ~ in
// configuration files or in --flag=~/path.
func expandHome(path string) (string, error) {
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
