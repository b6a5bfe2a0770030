package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// where is the workshop folder that a command means: the one that is named, else the one around a file among its
// arguments, else the one around the current folder, else that of the home folder.
func (f *flags) where(args ...string) (string, error) {
	if f.dir != "" {
		return f.dir, nil
	}
	for _, path := range append(args, ".") {
		if dir := workshop.Around(path); dir != "" {
			return dir, nil
		}
	}
	return workshop.DefaultDir()
}

// open opens the workshop folder for a command. On standard error stands that it was made just now, and what the
// learner should know about it.
func (f *flags) open(cmd *cobra.Command, args ...string) (*workshop.Folder, error) {
	dir, err := f.where(args...)
	if err != nil {
		return nil, err
	}
	folder, err := workshop.Open(dir)
	if err != nil {
		return nil, err
	}
	w := cmd.ErrOrStderr()
	if folder.Created {
		fmt.Fprintf(w, "Created the workshop folder %s.\n", folder.Dir)
	}
	folder.Tell(func(note string) { fmt.Fprintln(w, note) })
	return folder, nil
}

// course is what the commands of the folder are about that need no folder: without one, the chapters of this program.
func (f *flags) course() (*workshop.Course, error) {
	dir, err := f.where()
	if err != nil || workshop.Around(dir) == "" { // a command that only reads makes no folder
		return &workshop.Course{Catalog: exercises.All(), Chapters: lessons.All()}, nil
	}
	folder, err := workshop.Open(dir)
	if err != nil {
		return nil, err
	}
	folder.Tell(func(note string) { fmt.Fprintln(os.Stderr, note) }) // most notes are not repeated
	return &workshop.Course{Catalog: folder.Catalog, Chapters: folder.Chapters}, nil
}

// sayWhere names the folder that an answer is about, unless the learner has named it or is in it: the paths in
// answers begin there.
func (f *flags) sayWhere(cmd *cobra.Command, folder *workshop.Folder) {
	if f.dir == "" && !folder.Created && !inside(folder) {
		fmt.Fprintf(cmd.ErrOrStderr(), "In %s:\n", folder.Dir)
	}
}

// inside reports whether the current folder lies in the workshop folder.
func inside(folder *workshop.Folder) bool {
	here, err := os.Stat(workshop.Around("."))
	if err != nil {
		return false
	}
	there, err := os.Stat(folder.Dir)
	return err == nil && os.SameFile(here, there)
}
