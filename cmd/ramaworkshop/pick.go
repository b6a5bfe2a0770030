package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// unknownID is the error of an id that names nothing.
func unknownID(what, id string, ids []string) error {
	s := fmt.Sprintf("unknown %s %q", what, id)
	if like := near.Name(id, ids); like != "" {
		return fmt.Errorf("%s; did you mean %q?", s, like)
	}
	if what == "benchmark" {
		return fmt.Errorf("%s; the benchmarks are: %s", s, strings.Join(ids, ", "))
	}
	return fmt.Errorf(`%s; run "ramaworkshop list" to see all IDs`, s)
}

// found finds the exercises that an argument names: by an id, a file, or a folder with exercises in it.
func found(folder *workshop.Folder, arg string) ([]*exercises.Exercise, error) {
	if e := folder.Catalog.Find(arg); e != nil {
		return []*exercises.Exercise{e}, nil
	}
	if es := folder.At(arg); len(es) > 0 {
		return es, nil
	}
	if l := lessons.Find(folder.Chapters, arg); l != nil && len(l.Exercises) > 0 {
		return nil, fmt.Errorf("%s is a lesson, not an exercise; its exercises are: %s", arg, strings.Join(l.Exercises, ", "))
	}
	if _, err := os.Stat(arg); err == nil {
		return nil, fmt.Errorf("%s is not part of any exercise in %s", arg, folder.Dir)
	}
	return nil, unknownID("exercise", arg, folder.Catalog.IDs())
}

// exercise finds the one exercise that an argument names.
func exercise(folder *workshop.Folder, arg string) (*exercises.Exercise, error) {
	es, err := found(folder, arg)
	if err != nil {
		return nil, err
	}
	if len(es) > 1 {
		var ids []string
		for _, e := range es {
			ids = append(ids, e.ID)
		}
		return nil, fmt.Errorf("%s contains several exercises; specify one of: %s", arg, strings.Join(ids, ", "))
	}
	return es[0], nil
}

// here is the exercise whose folder is the current one, nil when there is none.
func here(folder *workshop.Folder) *exercises.Exercise {
	if !inside(folder) {
		return nil
	}
	if es := folder.At("."); len(es) == 1 {
		return es[0]
	}
	return nil
}

// notThere says where a file was looked for that was not found, and where it is when the workshop folder has it.
func (f *flags) notThere(path string, err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if filepath.IsAbs(path) {
		return fmt.Errorf("%s does not exist", path)
	}
	current, werr := os.Getwd()
	if werr != nil {
		return err
	}
	if dir, werr := f.where(); werr == nil {
		dir = cmp.Or(workshop.Around(dir), dir)
		if _, serr := os.Stat(filepath.Join(dir, path)); serr == nil {
			return fmt.Errorf("%s not found in %s, but it exists in your workshop folder; "+
				"change to that folder and try again: cd %s", path, current, cliargs.Quote(dir))
		}
	}
	return fmt.Errorf("%s not found in the current directory, %s", path, current)
}

// onExercise makes a command that does something with one exercise.
func onExercise(
	f *flags, use, short, long string,
	do func(cmd *cobra.Command, folder *workshop.Folder, e *exercises.Exercise) error,
) *cobra.Command {
	return &cobra.Command{
		Use: use + " ID", Short: short,
		Long: long + `

ID is the ID or path of an exercise. You can omit it in an exercise's directory.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 && workshop.Around(".") != "" {
				return nil // it may be the exercise of the current folder
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
		Example:           "  ramaworkshop " + use + " mend-the-counts",
		ValidArgsFunction: f.completeExercises,
		RunE: func(cmd *cobra.Command, args []string) error {
			folder, err := f.open(cmd, args...)
			if err != nil {
				return err
			}
			e := here(folder)
			if len(args) == 1 {
				if e, err = exercise(folder, args[0]); err != nil {
					return err
				}
			}
			if e == nil {
				return fmt.Errorf("%q requires an exercise ID unless you run the command in an exercise's directory\nExample: %s",
					cmd.CommandPath(), strings.TrimSpace(cmd.Example))
			}
			f.sayWhere(cmd, folder)
			return do(cmd, folder, e)
		},
	}
}

func (f *flags) completeExercises(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	c, err := f.course()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return c.Catalog.IDs(), cobra.ShellCompDirectiveNoFileComp
}
