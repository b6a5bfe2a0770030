package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
)

func newShare(f *flags) *cobra.Command {
	var name string
	var stop bool
	cmd := &cobra.Command{
		Use: "share [DIR]", Short: "Share your progress with a teacher continuously", Args: cobra.MaximumNArgs(1),
		Long: `Export your progress to a file of your own in DIR, now and after every verdict.
A teacher follows the class with "ramaworkshop class --watch DIR". Without DIR,
show whether your progress is shared.

The file contains your name, the status of each exercise, times, and the names
and finding codes of checks. It contains no source code. Anyone who can read DIR
can read the file. If DIR becomes unavailable, you are warned once, and grading
is not affected.`,
		Example: "  ramaworkshop progress share --name Ada /mnt/class\n  ramaworkshop progress share --stop",
		RunE: func(cmd *cobra.Command, args []string) error {
			named := cmd.Flags().Changed("name")
			if stop && (named || len(args) > 0) {
				return errors.New(`--stop takes no DIR or --name: run "ramaworkshop progress share --stop"`)
			}
			folder, err := f.open(cmd)
			if err == nil && named {
				err = folder.SetName(name)
			}
			if err == nil && len(args) > 0 {
				err = unlessInterrupted(cmd.Context(), func() error { return folder.Share(args[0]) })
			}
			if err != nil {
				return err
			}
			if stop {
				remove, err := folder.StopSharing()
				if err != nil {
					return err
				}
				if err := unlessInterrupted(cmd.Context(), remove); err != nil {
					printLine(cmd.ErrOrStderr(), "Warning: %v.", err)
				}
			}
			w, s := cmd.OutOrStdout(), folder.Sharing()
			if fmt.Fprintln(w, s); s.File == "" {
				return nil
			}
			if s.Name == "" {
				fmt.Fprintln(w, "To add your name: ramaworkshop progress share --name NAME")
			}
			fmt.Fprintln(w, `To stop, press X in the chapter list, or run "ramaworkshop progress share --stop".`)
			return nil
		},
	}
	cmd.Flags().StringVar(&name, "name", "", "your `NAME`, for your teacher; later exports also use it")
	cmd.Flags().BoolVar(&stop, "stop", false, "stop sharing, and remove your file from the directory")
	return cmd
}

// shareGrace is how long a finished command waits for the learner's progress to be written to the shared directory.
const shareGrace = 2 * time.Second

// flushSharing makes c and its subcommands wait, before they exit, until the learner's progress has been written to the
// shared directory. It wraps RunE instead of adding a PostRun hook, because cobra skips that hook when a command fails.
func (f *flags) flushSharing(c *cobra.Command) {
	for _, sub := range c.Commands() {
		f.flushSharing(sub)
	}
	run := c.RunE
	if run == nil {
		return
	}
	c.RunE = func(cmd *cobra.Command, args []string) error {
		err := run(cmd, args)
		if f.opened != nil {
			f.opened.FlushSharing(shareGrace)
			if warning := f.opened.ShareWarning(); warning != "" {
				fmt.Fprintln(cmd.ErrOrStderr(), warning)
			}
		}
		return err
	}
}
