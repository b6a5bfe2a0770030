package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newCourse(f *flags) *cobra.Command {
	update := false
	cmd := &cobra.Command{
		Use: "course SOURCE [FOLDER]", Short: "Create a workshop folder for a custom course",
		Long: "Create a workshop folder for a custom course. SOURCE is the course's directory,\nor a zip archive of that " +
			"directory.\n\nFOLDER is the new workshop folder. Your progress in it is tracked separately\nfrom other workshop " +
			"folders. FOLDER defaults to ~/ramaworkshop-NAME, where NAME\nis the base name of SOURCE.\n\nIf FOLDER already " +
			"contains a version of the course, the course is updated and\nyour work is kept. If most exercises differ, the " +
			"command treats SOURCE as a\ndifferent course and fails. Use --update to update the course anyway.",
		Args:    cobra.RangeArgs(1, 2),
		Example: "  ramaworkshop course my-course\n  ramaworkshop course ~/Downloads/queues.zip ~/queues",
		RunE: func(cmd *cobra.Command, args []string) error {
			dir := f.dir
			if len(args) == 2 {
				dir = args[1]
			}
			match := workshop.MatchOutline
			if dir == "" {
				// The default folder is derived from the course's name, so it may already hold a different course with
				// the same name. Compare the exercises' start files to detect that.
				match = workshop.MatchStarts
				defaultDir, err := workshop.DefaultDir()
				if err != nil {
					return err
				}
				name := filepath.Base(filepath.Clean(args[0]))
				dir = filepath.Join(filepath.Dir(defaultDir), "ramaworkshop-"+strings.TrimSuffix(name, filepath.Ext(name)))
			}
			if update {
				match = workshop.MatchAny
			}
			folder, err := workshop.TakeMatching(dir, args[0], match)
			if errors.As(err, new(*workshop.OtherCourseError)) {
				return fmt.Errorf("%w\nTo install it separately, run: ramaworkshop course %s NEW-FOLDER\n"+
					"If it is a new version of the same course, add --update to keep your progress", err, shellPath(args[0]))
			}
			if errors.Is(err, fs.ErrNotExist) {
				return notCourseError(args[0], err)
			}
			if err != nil {
				return err
			}
			folder.Tell(func(note string) { fmt.Fprintln(cmd.ErrOrStderr(), note) })
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "Installed the course in %s (%s, %s).\n"+
				"To start it, run: ramaworkshop %s\n", folder.Dir,
				plural.Count(len(folder.Chapters), "chapter"), plural.Count(len(folder.Catalog.Exercises), "exercise"), folder.Dir)
			return err
		},
	}
	cmd.Flags().BoolVar(&update, "update", false, "update the course in FOLDER even if most exercises differ")
	return cmd
}
