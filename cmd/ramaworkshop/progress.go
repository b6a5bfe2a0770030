package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newProgress(f *flags) *cobra.Command {
	asJSON := false
	cmd := &cobra.Command{
		Use: "progress", Short: "Show your progress and what to read next", Args: cobra.NoArgs,
		Long: `Show the status of the exercises in each chapter, the terms that you have
learned, the results of the reviews, and the next lesson to read. If you needed
many attempts or hints for a lesson's exercises, the command suggests that you
review the lesson.`,
		Example: "  ramaworkshop progress\n  ramaworkshop progress export progress.json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			folder, err := f.open(cmd)
			if err != nil {
				return err
			}
			p, err := folder.Progress()
			if err != nil {
				return err
			}
			l := newProgressReport(folder, p, lessonRecords(cmd, folder))
			if asJSON {
				return printJSON(cmd.OutOrStdout(), l)
			}
			return l.print(cmd.OutOrStdout())
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the output as JSON")
	name := ""
	export := &cobra.Command{
		Use: "export FILE", Short: "Export your progress to a file", Args: cobra.ExactArgs(1),
		Long: `Write your progress to FILE. To load it into another workshop folder, use
"ramaworkshop progress import". A teacher reads it with "ramaworkshop class".

The file contains the status of each exercise, times, the exercise that you are
working on, and the last findings. It does not contain your source files.`,
		Example: "  ramaworkshop progress export progress.json\n  ramaworkshop progress export --name Ada ada.json",
		RunE: func(cmd *cobra.Command, args []string) error {
			folder, err := f.open(cmd)
			if err != nil {
				return err
			}
			if cmd.Flags().Changed("name") {
				if err := folder.SetName(name); err != nil {
					return err
				}
			}
			b, err := folder.Export()
			if err != nil {
				return err
			}
			return writeOutput(cmd.Context(), args[0], 0o644, func(o *output) (err error) {
				if o.temporary != "" {
					err = errors.Join(workshop.CheckReplaceable(args[0]), folder.CheckOwner(args[0]))
				}
				if err == nil {
					_, err = o.Write(b)
				}
				return err
			})
		},
	}
	export.Flags().StringVar(&name, "name", "", "your `NAME`, for your teacher; later exports also use it")
	cmd.AddCommand(export, newShare(f), &cobra.Command{
		Use: "import FILE", Short: "Import progress from a file", Args: cobra.ExactArgs(1),
		Long: `Merge the progress in FILE into this workshop folder. FILE must have been
written by "ramaworkshop progress export".`,
		Example: "  ramaworkshop progress import progress.json",
		RunE: func(cmd *cobra.Command, args []string) error {
			folder, err := f.open(cmd)
			if err != nil {
				return err
			}
			return unlessInterrupted(cmd.Context(), func() (err error) {
				in := os.Stdin
				if args[0] != "-" {
					if in, err = os.Open(args[0]); err != nil {
						return err
					}
					defer in.Close()
				}
				return folder.ImportFrom(in)
			})
		},
	})
	return cmd
}

// progressReport is the output of the progress command.
type progressReport struct {
	Version   int               `json:"version"`
	Dir       string            `json:"dir"`
	Route     string            `json:"route,omitempty"`
	Passed    int               `json:"passed"`
	Exercises int               `json:"exercises"`
	Chapters  []chapterProgress `json:"chapters"`
	Reviews   []reviewProgress  `json:"reviews"`
	Finale    grade.Status      `json:"finale,omitempty"` // set if the route has one
	// Next is the ID of the lesson to read next.
	//
	// Again lists the lessons that the learner found hard and should repeat.
	Next  string   `json:"next,omitempty"`
	Again []string `json:"again"`

	Sharing workshop.Sharing `json:"sharing,omitzero"`

	finaleResult string // Finale in words
}

type chapterProgress struct {
	number   int
	ID       string         `json:"id"`
	Title    string         `json:"title"`
	Statuses []grade.Status `json:"statuses"`
	// Words lists the technical terms from each lesson in which the learner has passed all exercises, and from the
	// lessons without exercises that lead to it.
	Words []string `json:"words"`
}

type reviewProgress struct {
	ID    string `json:"id"`
	Title string `json:"title"`
	workshop.ReviewResult
	isReached bool // the learner has begun it, or has no exercise left before it in its chapter
}

// The progress report recommends repeating a lesson if one of its exercises was hard. An exercise is hard if the
// learner passed it with at least hardAttempts attempts or at least hardHints hints.
const hardAttempts, hardHints = 6, 2

func newProgressReport(folder *workshop.Folder, p *workshop.Progress, records workshop.LessonRecords) *progressReport {
	l := &progressReport{
		Version: 1, Dir: folder.Dir, Reviews: []reviewProgress{}, Again: []string{}, Sharing: folder.Sharing(),
	}
	if next := folder.NextLesson(p, records); next != nil {
		l.Next = next.ID
	}
	route := folder.Route()
	if route != nil {
		l.Route = route.ID
	}
	if route.HasFinale() {
		l.Finale, l.finaleResult = records.Finale(), records.Result(lessons.Finale(), route)
	}
	for i, c := range folder.Chapters {
		if !route.HasChapter(c.ID) {
			continue
		}
		ch := chapterProgress{number: i + 1, ID: c.ID, Title: c.Title, Statuses: []grade.Status{}, Words: []string{}}
		var terms []lessons.Term // of the lessons that lead to the next exercises
		for _, le := range route.LessonsOf(c) {
			terms = append(terms, lessons.TermsOf(le)...)
			if r := records.Review(le, route); r != nil {
				_, begun := records[le.ID]
				open := slices.Contains(ch.Statuses, workshop.NotStarted) || slices.Contains(ch.Statuses, workshop.NotYet)
				l.Reviews = append(l.Reviews, reviewProgress{le.ID, le.Title, *r, begun || !open})
			}
			es := exercisesOf(folder, route, le)
			done := 0
			for _, e := range es {
				status := folder.Status(p, e)
				ch.Statuses = append(ch.Statuses, status)
				if status == workshop.Passed {
					done++
				}
				if r := p.Record(e.ID); status == workshop.Passed &&
					(r.Attempts >= hardAttempts || r.Hints >= hardHints) && !slices.Contains(l.Again, le.ID) {
					l.Again = append(l.Again, le.ID)
				}
			}
			if len(es) > 0 && done == len(es) {
				for _, t := range terms {
					ch.Words = append(ch.Words, t.Word)
				}
			}
			if len(es) > 0 {
				terms = nil
			}
			l.Passed += done
			l.Exercises += len(es)
		}
		l.Chapters = append(l.Chapters, ch)
	}
	return l
}

func exercisesOf(folder *workshop.Folder, route *lessons.Route, l *lessons.Lesson) []*exercises.Exercise {
	var out []*exercises.Exercise
	for _, id := range l.Exercises {
		if e := folder.Catalog.Find(id); e != nil && route.HasExercise(e.Chapter, e.ID) {
			out = append(out, e)
		}
	}
	return out
}

func (l *progressReport) print(w io.Writer) error {
	fmt.Fprintf(w, "%s\n\n", l.Dir)
	titleWidth, marksWidth := 0, 0
	for _, c := range l.Chapters {
		titleWidth, marksWidth = max(titleWidth, len([]rune(c.Title))), max(marksWidth, len(c.Statuses))
	}
	for _, c := range l.Chapters {
		marks := ""
		for _, s := range c.Statuses {
			marks += tui.StatusGlyph(s)
		}
		line := fmt.Sprintf("%2d %-*s  %-*s  %s", c.number, titleWidth, c.Title, marksWidth, marks,
			strings.Join(c.Words, ", "))
		fmt.Fprintln(w, strings.TrimRight(line, " "))
	}
	fmt.Fprintf(w, "\n%d of %s passed.\n", l.Passed, plural.Count(l.Exercises, "exercise"))
	if l.Route != "" {
		fmt.Fprintf(w, "Your route is %s; other exercises are not counted.\n", l.Route)
	}
	l.printReviews(w)
	if l.Finale != "" {
		fmt.Fprintf(w, "Finale: %s.\n", l.finaleResult)
	}
	if l.Sharing.On() {
		fmt.Fprintln(w, l.Sharing)
	}
	if slices.ContainsFunc(l.Reviews, func(r reviewProgress) bool { return r.ID == l.Next && !r.Complete }) {
		fmt.Fprintf(w, "Next is the review %s. To answer it, run ramaworkshop.\n", l.Next)
	} else if l.Next != "" {
		fmt.Fprintf(w, "Read next: ramaworkshop lesson %s\n", l.Next)
	}
	if len(l.Again) > 0 {
		fmt.Fprintf(w, "Suggested for review (you needed several attempts or hints): %s\n", strings.Join(l.Again, ", "))
	}
	return nil
}

// printReviews prints the number of answered reviews, and the result of each one that the learner has reached.
func (l *progressReport) printReviews(w io.Writer) {
	if len(l.Reviews) == 0 {
		return
	}
	complete, rows := 0, ""
	for _, r := range l.Reviews {
		if r.Complete {
			complete++
		}
		if r.isReached {
			rows += fmt.Sprintf("   %-34s %s\n", r.Title, r.ReviewResult)
		}
	}
	fmt.Fprintf(w, "%d of %s answered.\n%s", complete, plural.Count(len(l.Reviews), "review"), rows)
}
