package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newShare(f *flags) *cobra.Command {
	var name string
	var stop, deliver bool
	cmd := &cobra.Command{
		Use: "share [URL | DIR]", Short: "Share your progress with a teacher continuously", Args: cobra.MaximumNArgs(1),
		Long: `Export your progress now and after every verdict: to the URL that your teacher's
"ramaworkshop class --listen" shows, or to a file of your own in DIR. Without an
argument, show whether your progress is shared.

The export contains your name, the status of each exercise, times, and the names
and finding codes of checks. It contains no source code. Traffic to an http://
URL is not encrypted, and anyone who can read DIR can read the file. If the URL
or DIR becomes unavailable, you are warned once, and grading is not affected.`,
		Example: "  ramaworkshop progress share --name Ada http://192.0.2.7:7070/k7mp-x3qa\n" +
			"  ramaworkshop progress share --name Ada /mnt/class\n  ramaworkshop progress share --stop",
		Annotations: map[string]string{takesClassURL: ""},
		RunE: func(cmd *cobra.Command, args []string) error {
			named := cmd.Flags().Changed("name")
			if stop && (named || len(args) > 0) {
				return errors.New(`--stop takes no URL, DIR or --name: run "ramaworkshop progress share --stop"`)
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
			if deliver {
				f.opened = nil // leave any warning to a command that the learner sees
				folder.Publish()
				folder.FlushSharing(time.Minute)
				return nil
			}
			if !stop && folder.Sharing().URL != "" {
				if len(args) == 0 {
					folder.Publish() // test the connection
				}
				folder.FlushSharing(shareGrace)
				folder.ShareWarning() // the status below includes the warning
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
			if places := folder.Unremoved(); !s.On() && len(places) > 0 {
				printLine(w, "Sharing is off, but your teacher may still have your last export at %s.",
					strings.Join(places, " and "))
				fmt.Fprintln(w, `To retry its removal, run "ramaworkshop progress share --stop".`)
				fmt.Fprintln(w, "If the class has a new URL, join with that one first. If its data was deleted, "+
					"nothing is left to remove.")
				return nil
			}
			if fmt.Fprintln(w, s); !s.On() {
				return nil
			}
			if s.Name == "" {
				fmt.Fprintln(w, "To add your name: ramaworkshop progress share --name NAME")
			} else if s.Name == "NAME" {
				fmt.Fprintln(w, "NAME is a placeholder: repeat the command with your own name.")
			}
			fmt.Fprintln(w, `To stop, press X in the chapter list, or run "ramaworkshop progress share --stop".`)
			return nil
		},
	}
	cmd.Flags().StringVar(&name, "name", "", "your `NAME`, for your teacher; later exports also use it")
	cmd.Flags().BoolVar(&stop, "stop", false, "stop sharing, and remove your file from the class")
	cmd.Flags().BoolVar(&deliver, "deliver", false, "upload the progress once, for a command that has exited")
	cmd.Flags().Lookup("deliver").Hidden = true
	return cmd
}

// shareGrace is how long a finished command waits for the learner's progress to be written to the shared directory.
const shareGrace = 2 * time.Second

// uploadGrace is how long a finished command waits for an upload before it leaves the upload to a background process.
const uploadGrace = 50 * time.Millisecond

// finishExport lets a running export complete, although the process is about to exit.
func finishExport(folder *workshop.Folder) {
	if s := folder.Sharing(); s.URL != "" {
		if s.Problem != "" {
			folder.Publish()
		}
		if folder.FlushSharing(uploadGrace) {
			return
		}
		if self, err := os.Executable(); err == nil {
			if exec.Command(self, "--dir", folder.Dir, "progress", "share", "--deliver").Start() == nil {
				return
			}
		}
	}
	folder.FlushSharing(shareGrace)
}

// flushSharing makes c and its subcommands call finishExport before they exit.
// It wraps RunE instead of adding a PostRun hook, because cobra skips that hook when a command fails.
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
			finishExport(f.opened)
			if warning := f.opened.ShareWarning(); warning != "" {
				fmt.Fprintln(cmd.ErrOrStderr(), warning)
			}
		}
		return err
	}
}
