package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// flags that every command has.
type flags struct {
	dir   string
	plain bool
	// opened is the workshop folder that the command has opened, or nil.
	opened *workshop.Folder
}

// newRoot makes the command line.
func newRoot() *cobra.Command {
	f := &flags{}
	noMotion := false
	root := &cobra.Command{
		Use:   "ramaworkshop [DIR|FILE.go]",
		Short: "Learn Rama by running it",
		Long: "Learn Rama by running it. Read the lessons in the terminal and solve the\nexercises in your editor. Each " +
			"exercise is graded when you save it.\n\nWithout a command, ramaworkshop opens the interactive workshop. DIR is " +
			"the\nworkshop folder, which holds your exercise files and is created on first use. If\nyou omit DIR while you " +
			"are inside a workshop folder, that folder is used.\nOtherwise the default is ~/ramaworkshop, or " +
			"~/my-ramaworkshop if the former is a\nclone of the source code.\n\n" +
			"With FILE.go, or a DIR with Go files, ramaworkshop runs and reviews a program\nof your own on every save.",
		Example:           "  ramaworkshop\n  ramaworkshop ~/learning/rama\n  ramaworkshop seats",
		Args:              cobra.MaximumNArgs(1),
		SilenceUsage:      true,
		SilenceErrors:     true,
		PersistentPreRunE: checkArguments,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				if opensWorkbench(args[0]) {
					return f.workbench(cmd, args[0], noMotion)
				}
				if err := mistyped(cmd, args[0]); err != nil {
					return err
				}
				f.dir = args[0]
			}
			dir, err := f.where()
			if err != nil {
				return err
			}
			folder, err := workshop.Open(dir)
			if err != nil {
				return err
			}
			f.opened = folder
			folder.Publish()
			carryApp(cmd, folder)
			defer carryApp(cmd, folder) // quitting cancels the merge of the last pass
			g := program.NewGrader()
			defer g.Close()
			defer reportRunningNodes(cmd.OutOrStdout(), folder.Dir)
			return tui.Run(cmd.Context(), tui.Options{
				Folder: folder, Grader: g, RunMain: f.runMain, StepMain: f.stepMain, Enough: program.ErrEnough,
				Lend: lender(cmd.Context()), Console: f.consoles(), Plain: f.plain, NoMotion: noMotion, OfferTour: true,
			})
		},
	}
	root.PersistentFlags().StringVar(&f.dir, "dir", "",
		"workshop folder (default: the workshop folder that you are in, or ~/ramaworkshop)")
	root.PersistentFlags().BoolVar(&f.plain, "plain", false, "use plain text, without the full-screen UI or colors")
	root.Flags().BoolVar(&noMotion, "no-motion", false, "disable animations")
	start := []*cobra.Command{newTour(f), newList(f), newCheck(f), newHint(f), newSolution(f), newRun(f)}
	addGroup(root, "start", "Start here:", start...)
	addGroup(root, "learning", "Learning:",
		newLesson(f), newNames(f), newWatch(f), newReset(f),
		newUndo(f), newRedo(f), newSkip(f), newStep(f), newExplain(f), newProgress(f), newRepl(f),
		newReview(f), newTask(f), newRoute(f), newClass(f), newProject(), newLink(),
	)
	addGroup(root, "cluster", "Cluster:",
		newCluster(f), newServe(), newNodes(), newModules(), newStatus(), newTLS(), newNode(), newToken(), newProfile(),
		newDeploy(f), newScale(), newVerify(), newRebuild(), newDestroy(), newAppend(), newSelect(), newQuery(),
		newDepot(), newExport(), newPause(), newResume(), newSetOption(), newSkipRecord(), newBackup(), newRestore(f),
		newInspect(f), newTorture(),
	)
	addGroup(root, "authoring", "Authoring:", newAuthor(), newCourse(f))
	addGroup(root, "other", "Other:", newDoctor(f), newBench(), newVersion())
	root.AddCommand(newWorker())
	root.SetHelpCommand(newHelp(f))
	root.SetHelpCommandGroupID("other")
	root.SetCompletionCommandGroupID("other")
	root.SetUsageTemplate(strings.NewReplacer( // to fit 80 columns
		".FlagUsages ", ".FlagUsagesWrapped 80 ", "more information about a command", "details about a command",
		"{{range $group := .Groups}}", "{{range $group := slice .Groups 1}}", // the help lists the first group at its top
	).Replace(root.UsageTemplate()))
	root.SetHelpTemplate("{{if not .HasParent}}" + startHelp(start) + "{{end}}" + root.HelpTemplate())
	plainArgs(root)
	trackRepeats(root)
	f.flushSharing(root)
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		var bad *pflag.InvalidValueError
		if errors.As(err, &bad) {
			err = misfit(bad)
		}
		var unknown *pflag.NotExistError
		if errors.As(err, &unknown) {
			err = withLocalFlag(cmd, unknown)
		}
		return fmt.Errorf(`%w; run "%s --help" for usage`, err, cmd.CommandPath())
	})
	return root
}

// checkArguments applies the rules for repeated flags and for paths before any command runs.
func checkArguments(cmd *cobra.Command, args []string) error {
	err := checkRepeats(cmd)
	if err == nil {
		err = resolvePaths(cmd, args)
	}
	if err != nil && cmd.Name() == "append" {
		return failedAppend(err, false)
	}
	return err
}

// addGroup adds commands that "help" lists under one heading.
func addGroup(root *cobra.Command, id, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: id, Title: title})
	for _, c := range commands {
		c.GroupID = id
	}
	root.AddCommand(commands...)
}

// startHelp returns the beginning of the help, which lists the commands that a learner needs first.
func startHelp(commands []*cobra.Command) string {
	const row = "  ramaworkshop %-10s%s\n"
	text := "Start here:\n" + fmt.Sprintf(row, "", "Open the course")
	for _, c := range commands {
		text += fmt.Sprintf(row, c.Name(), c.Short)
	}
	return text + "\n"
}

// ofType says what flags take, by the types of their values.
var ofType = map[string]string{
	"int": "an integer, such as 3", "int64": "an integer, such as 3",
	"uint64": "a non-negative integer, such as 3",
	"bool":   "true or false", "duration": "a duration, such as 30s or 5m",
}

// misfit says what a flag takes, where it got something else.
func misfit(e *pflag.InvalidValueError) error {
	flag := e.GetFlag()
	want, ok := ofType[flag.Value.Type()]
	if !ok {
		return e
	}
	return fmt.Errorf("invalid value %q for --%s: expected %s", e.GetValue(), flag.Name, want)
}

// plainArgs lets the errors of a command's arguments, and of all commands below it, say what it takes.
func plainArgs(c *cobra.Command) {
	for _, sub := range c.Commands() {
		plainArgs(sub)
	}
	takes := c.Args
	if takes == nil {
		return
	}
	c.Args = func(cmd *cobra.Command, args []string) error {
		if takes(cmd, args) == nil {
			return nil
		}
		_, want, _ := strings.Cut(cmd.Use, " ")
		one := "one "
		if strings.LastIndexByte(want, '[') == 0 {
			want = strings.Trim(want, "[]")
		} else if strings.Contains(want, " ") {
			one = ""
		}
		example, _, _ := strings.Cut(cmd.Example, "\n")
		if len(args) == 0 {
			return fmt.Errorf("%q requires %s\nExample: %s", cmd.CommandPath(), want, strings.TrimSpace(example))
		}
		if !cmd.HasParent() {
			if err := cmp.Or(ramaCommandError(args[0]), mistyped(cmd, args[0])); err != nil {
				return err
			}
		}
		if want == "" && cmd.Flags().Lookup("module") != nil { // other commands take the module as an argument
			return fmt.Errorf("%q takes only flags, but got %q\nExample: %s", cmd.CommandPath(), args,
				strings.TrimSpace(example))
		}
		if want == "" {
			return fmt.Errorf("%q takes no arguments, but got %q", cmd.CommandPath(), args)
		}
		hint := ""
		if cmd.Flags().Lookup("name") != nil {
			hint = "\nPut a name after --name, in quotes if it contains spaces."
		}
		return fmt.Errorf("%q takes %s%s, but got %q%s", cmd.CommandPath(), one, want, args, hint)
	}
}

// mistyped is the error of a word that looks more like a command than like a folder to make.
func mistyped(root *cobra.Command, word string) error {
	if _, err := os.Stat(word); err == nil || strings.HasSuffix(word, ".go") || strings.ContainsAny(word, `/\`) {
		return nil
	}
	if exercises.All().Find(word) != nil {
		return fmt.Errorf("%s is an exercise; to grade it, run \"ramaworkshop check %s\". "+
			"To create a workshop folder with that name, use ./%s",
			word, word, word)
	}
	var names []string
	for _, c := range root.Commands() {
		names = append(names, c.Name())
		for _, sub := range c.Commands() {
			if sub.Name() == word {
				return fmt.Errorf("unknown command %q; did you mean %q? To create a workshop folder with that name, use ./%s", word,
					sub.CommandPath(), word)
			}
		}
	}
	if word == "launch" || word == "update" {
		return fmt.Errorf("unknown command %q; did you mean \"ramaworkshop deploy --action %s\"? "+
			"To create a workshop folder with that name, use ./%s", word, word, word)
	}
	if like := near.Name(word, names); like != "" {
		return fmt.Errorf("unknown command %q; did you mean %q? "+
			"To create a workshop folder with that name, use ./%s", word, like, word)
	}
	return nil
}
