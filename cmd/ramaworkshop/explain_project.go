package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/program"
)

// exportClojure writes a program as a Rama project to dir, and lists what is left to do.
func (f *flags) exportClojure(cmd *cobra.Command, arg, dir string) error {
	if dir == "" {
		return errors.New("--clojure-project needs the name of a new directory")
	}
	file, found, err := f.openProgram(cmd, arg, toRun)
	if err != nil {
		return err
	}
	files, err := found.Read()
	if err != nil {
		return err
	}
	t, err := program.ExportClojure(cmd.Context(), files)
	if err != nil {
		return err
	}
	if t.Project == nil {
		return reportUntranslated(cmd, file, t)
	}
	if err := createFiles(dir, t.Project.Files); err != nil {
		return fmt.Errorf("cannot export to %s: %w", dir, err)
	}
	w := cmd.OutOrStdout()
	printLine(w, `Wrote a Rama project to %s. Nothing in it has been run on Rama: try "lein test".`, shellPath(dir))
	if len(t.Project.ToWrite) == 0 {
		printLine(w, "Nothing is left to write.")
	}
	printDistinct(w, "Left to write:", t.Project.ToWrite)
	printDistinct(w, "Check these lines, which Rama may run differently:", t.Project.ToCheck)
	printDistinct(w, "The test leaves out:", t.Project.LeftOut)
	return nil
}

// createFiles writes new files, by their slash-separated paths in dir. After a failure, it leaves none of them.
func createFiles(dir string, files map[string]string) (err error) {
	var created []string
	defer func() {
		for i := 0; err != nil && i < len(created); i++ {
			os.Remove(created[i])
		}
	}()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			return err
		}
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("%s exists, and an export overwrites no file: choose another directory", name)
		} else if err != nil {
			return err
		}
		created = append(created, path)
		_, err = file.WriteString(files[name])
		if err := errors.Join(err, file.Close()); err != nil {
			return err
		}
	}
	return nil
}

// printDistinct prints a list under a heading, without repeating an item. It prints nothing for an empty list.
func printDistinct(w io.Writer, heading string, items []string) {
	if len(items) > 0 {
		fmt.Fprintf(w, "\n%s\n", heading)
	}
	printed := map[string]bool{}
	for _, item := range items {
		if !printed[item] {
			printLine(w, "  %s", item)
		}
		printed[item] = true
	}
}
