package main

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// listing is what list prints as JSON.
type listing struct {
	Version  int              `json:"version"`
	Dir      string           `json:"dir"`
	Route    string           `json:"route,omitempty"`
	Chapters []listingChapter `json:"chapters"`
}

type listingChapter struct {
	ID      string          `json:"id"`
	Title   string          `json:"title"`
	Lessons []listingLesson `json:"lessons"`
	Finale  grade.Status    `json:"finale,omitempty"` // set for the chapter that ends with it
}

type listingLesson struct {
	ID        string                 `json:"id"`
	Title     string                 `json:"title"`
	Exercises []listingExercise      `json:"exercises"`
	Review    *workshop.ReviewResult `json:"review,omitempty"`
}

type listingExercise struct {
	ID     string       `json:"id"`
	Title  string       `json:"title"`
	Status grade.Status `json:"status"`
	File   string       `json:"file"`
}

func newList(f *flags) *cobra.Command {
	var asJSON, all bool
	cmd := &cobra.Command{
		Use: "list", Short: "List the chapters, lessons and exercises", Args: cobra.NoArgs,
		Long: `List the chapters, lessons and exercises of the course, with their IDs and the
status of each exercise and review. If you have chosen a route, only its parts
are listed.`,
		Example: "  ramaworkshop list",
		RunE: func(cmd *cobra.Command, _ []string) error {
			folder, err := f.open(cmd)
			if err != nil {
				return err
			}
			route := folder.Route()
			if all {
				route = nil
			}
			l, err := list(folder, route, lessonRecords(cmd, folder))
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), l)
			}
			printList(cmd.OutOrStdout(), folder, l)
			return nil
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the output as JSON")
	cmd.Flags().BoolVar(&all, "all", false, "also list what is not on the chosen route")
	return cmd
}

func printJSON(w io.Writer, v any) error {
	b, err := json.MarshalIndent(v, "", "  ")
	if err == nil {
		_, err = fmt.Fprintln(w, escapeJSON(string(b)))
	}
	return err
}

// lessonRecords returns the learner's choices. If they cannot be read, it prints a warning, and returns none.
func lessonRecords(cmd *cobra.Command, folder *workshop.Folder) workshop.LessonRecords {
	records, err := folder.LessonRecords()
	if err != nil {
		fmt.Fprintln(cmd.ErrOrStderr(), "Warning:", err)
	}
	return records
}

func list(folder *workshop.Folder, route *lessons.Route, records workshop.LessonRecords) (listing, error) {
	l := listing{Version: 1, Dir: folder.Dir}
	if route != nil {
		l.Route = route.ID
	}
	p, err := folder.Progress()
	if err != nil {
		return l, err
	}
	for _, c := range folder.Chapters {
		if !route.HasChapter(c.ID) {
			continue
		}
		lc := listingChapter{ID: c.ID, Title: c.Title}
		if route.HasFinale() && route.FinaleChapter == c.ID {
			lc.Finale = records.Finale()
		}
		for _, le := range route.LessonsOf(c) {
			ll := listingLesson{ID: le.ID, Title: le.Title, Exercises: []listingExercise{}}
			ll.Review = records.Review(le, folder.Route())
			for _, e := range exercisesOf(folder, route, le) {
				ll.Exercises = append(ll.Exercises, listingExercise{e.ID, e.Title, folder.Status(p, e), folder.File(e)})
			}
			lc.Lessons = append(lc.Lessons, ll)
		}
		l.Chapters = append(l.Chapters, lc)
	}
	return l, nil
}

func printList(w io.Writer, folder *workshop.Folder, l listing) {
	fmt.Fprintln(w, folder.Dir)
	if l.Route != "" {
		fmt.Fprintf(w, "Route: %s. To list the whole course, use --all.\n", l.Route)
	}
	for _, c := range l.Chapters {
		i := slices.IndexFunc(folder.Chapters, func(other *lessons.Chapter) bool { return other.ID == c.ID })
		fmt.Fprintf(w, "\n%d. %s\n", i+1, c.Title)
		for _, le := range c.Lessons {
			fmt.Fprintf(w, "   %-34s lesson %s\n", le.Title, le.ID)
			if le.Review != nil {
				fmt.Fprintf(w, "       %s\n", le.Review)
			}
			for _, e := range le.Exercises {
				fmt.Fprintf(w, "     %s %-11s %s\n", tui.StatusGlyph(e.Status), e.Status, e.ID)
			}
		}
		if c.Finale != "" {
			fmt.Fprintf(w, "   %s\n       %s\n", lessons.Finale().Title, c.Finale)
		}
	}
}
