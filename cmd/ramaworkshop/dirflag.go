package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// The "where" method returns the workshop folder that a command should use. In order of preference, this is:
//   - the value of --dir
//   - a workshop folder that contains one of the paths in args
//   - a workshop folder that contains the working directory
//   - the default folder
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

// open opens the workshop folder for a command, and creates it if necessary. It prints any notices about the folder,
// such as its creation, on standard error.
func (f *flags) open(cmd *cobra.Command, args ...string) (*workshop.Folder, error) {
	dir, err := f.where(args...)
	if err != nil {
		return nil, err
	}
	folder, err := workshop.Open(dir)
	if err != nil {
		return nil, err
	}
	f.opened = folder
	w := cmd.ErrOrStderr()
	if folder.Created {
		fmt.Fprintf(w, "Created the workshop folder %s.\n", folder.Dir)
	}
	folder.Tell(func(note string) { fmt.Fprintln(w, note) })
	carryApp(cmd, folder)
	return folder, nil
}

// carryApp finishes carrying the to-do app to the later exercises. A failure does not stop the command.
func carryApp(cmd *cobra.Command, folder *workshop.Folder) {
	g := program.NewGrader()
	defer g.Close()
	if err := folder.CarryApp(cmd.Context(), g); err != nil && cmd.Context().Err() == nil {
		fmt.Fprintf(cmd.ErrOrStderr(), workshop.NotCarried+"\n", err)
	}
}

// course returns the course of the workshop folder, or the built-in course if there is no folder.
func (f *flags) course() (*workshop.Course, error) {
	dir, err := f.where()
	// If there is no workshop folder, do not call workshop.Open, because a read-only command must not create one.
	if err != nil || workshop.Around(dir) == "" {
		return &workshop.Course{Catalog: exercises.All(), Chapters: lessons.All()}, nil
	}
	folder, err := workshop.Open(dir)
	if err != nil {
		return nil, err
	}
	// Print the folder's notices now, because most of them do not reappear the next time that the folder is opened.
	folder.Tell(func(note string) { fmt.Fprintln(os.Stderr, note) })
	return &workshop.Course{
		Name: folder.CourseName, Catalog: folder.Catalog, Chapters: folder.Chapters, Route: folder.Route(),
	}, nil
}

// sayWhere prints the location of the workshop folder, unless the user already knows it. The paths in a command's
// output are relative to this folder.
func (f *flags) sayWhere(cmd *cobra.Command, folder *workshop.Folder) {
	if f.dir == "" && !folder.Created && !inside(folder) {
		fmt.Fprintf(cmd.ErrOrStderr(), "In %s:\n", folder.Dir)
	}
}

// inside reports whether the working directory is inside the workshop folder.
func inside(folder *workshop.Folder) bool {
	cwdInfo, err := os.Stat(workshop.Around("."))
	if err != nil {
		return false
	}
	folderInfo, err := os.Stat(folder.Dir)
	return err == nil && os.SameFile(cwdInfo, folderInfo)
}
