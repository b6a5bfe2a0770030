package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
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
	// optional is true if the command would take "" for an omitted flag. An empty value is therefore refused.
	optional bool
	// inExercise is true if, at the prompt of an exercise or project, the path is first looked up in its directory.
	inExercise bool
}

var (
	jsonLinesExtensions = []string{".jsonl", ".ndjson", ".txt", ".gz"}

	// pathFlags lists the flags that take a path. A key is "FLAG" or "COMMAND FLAG" (see flagRule). The serve command
	// resolves its own paths, in package nodeconfig.
	pathFlags = map[string]pathUse{
		"dir": {}, "tls-dir": {}, "data": {}, "repl source": {optional: true}, "link library": {},
		"deploy source": {inExercise: true}, "append file": {inExercise: true}, "restore source": {optional: true},
		"export file":    {format: "JSON Lines", extensions: jsonLinesExtensions, optional: true, inExercise: true},
		"run journal":    {format: "JSON Lines", extensions: jsonLinesExtensions, optional: true},
		"profile output": {format: "a pprof profile", extensions: []string{".gz"}, optional: true},
		"backup to":      {format: "a directory of backups", isBackup: true}, "restore from": {isBackup: true},
	}
	// pathOperands lists the positional arguments that take a path, by their placeholder in a command's Use line. The
	// key "FILE" applies to every command, and "progress export FILE" only to "progress export".
	pathOperands = map[string]pathUse{
		"FILE": {}, "FILE.go": {}, "DIR": {}, "FOLDER": {}, "SOURCE": {}, "COURSE": {}, "COURSE/CHAPTER/EXERCISE": {},
		"run FILE.go":          {inExercise: true},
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
			err = fmt.Errorf("--%s is empty: specify a path, or omit the flag", f.Name)
			return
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
	if u.inExercise {
		path = clustercmd.InputFile(os.Getenv(clustercmd.FilesVariable), path)
	}
	if u.isBackup && path == "-" {
		return "", fmt.Errorf("a backup is a directory, so it cannot be streamed: specify a directory, or %s for one of "+
			"that name", cliargs.LocalName(path))
	}
	// Reject a path that looks remote, such as host:file. As an exception, allow reading an existing local file with
	// such a name, because an earlier release may have created it.
	if err := cliargs.CheckLocal(path); err != nil && (u.format != "" || u.isBackup || !exists(path)) {
		return "", err
	}
	expanded, err := cliargs.ExpandHome(path)
	switch literal := expanded != path && exists(path); {
	case literal && err != nil:
	case err != nil:
		return "", err
	case literal && !exists(expanded):
		printLine(warnings, "Warning: using %s, because it exists and %s does not.", cliargs.LocalName(path), expanded)
		path = cliargs.LocalName(path)
	case literal:
		printLine(warnings, "Warning: using %s. To use the one in the current directory, write %s.", expanded,
			cliargs.LocalName(path))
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

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
