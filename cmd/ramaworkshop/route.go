package main

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// routeRow is one row in the output of the route command.
type routeRow struct {
	ID        string `json:"id"`
	Title     string `json:"title"`
	Exercises int    `json:"exercises"`
	Minutes   int    `json:"estimated_minutes"`
	Chosen    bool   `json:"chosen"`
}

func newRoute(f *flags) *cobra.Command {
	asJSON := false
	var ids []string
	for _, r := range lessons.Routes() {
		ids = append(ids, r.ID)
	}
	cmd := &cobra.Command{
		Use: "route [NAME]", Short: "List the routes through the course, or choose one", Args: cobra.MaximumNArgs(1),
		Long: `A route is a selection of lessons and exercises for a class with limited time.
The chosen route determines what is listed and what comes next. It does not
affect your progress, and you can still open everything by its ID.

Without NAME, list the routes. The route "full" is the whole course.`,
		Example: "  ramaworkshop route\n  ramaworkshop route half-day", ValidArgs: ids,
		RunE: func(cmd *cobra.Command, args []string) error {
			folder, err := f.open(cmd)
			if err != nil {
				return err
			}
			if len(args) == 1 {
				if err := folder.SetRoute(args[0]); err != nil {
					return err
				}
			}
			rows := routeRows(folder)
			switch {
			case rows == nil:
				return errors.New("this course has no routes; only the built-in course does")
			case asJSON:
				return printJSON(cmd.OutOrStdout(), map[string]any{"version": 1, "routes": rows})
			}
			f.sayWhere(cmd, folder)
			printRoutes(cmd.OutOrStdout(), rows)
			return nil
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the output as JSON")
	return cmd
}

func routeRows(folder *workshop.Folder) (rows []routeRow) {
	chosen := folder.Route()
	for _, r := range folder.Routes() {
		row := routeRow{r.ID, r.Contents(), 0, r.Minutes(), r == chosen || chosen == nil && r.ID == lessons.FullRoute}
		for _, e := range folder.Catalog.Exercises {
			if r.HasExercise(e.Chapter, e.ID) {
				row.Exercises++
			}
		}
		rows = append(rows, row)
	}
	return rows
}

func printRoutes(w io.Writer, rows []routeRow) {
	fmt.Fprintf(w, "  %-8s  %9s  %-11s  %s\n", "ROUTE", "EXERCISES", "TIME", "CONTENTS")
	chosen := ""
	for _, r := range rows {
		mark := " "
		if r.Chosen {
			mark, chosen = "*", r.ID
		}
		fmt.Fprintf(w, "%s %-8s  %9d  %-11s  %s\n", mark, r.ID, r.Exercises, lessons.FormatMinutes(r.Minutes), r.Title)
	}
	fmt.Fprintf(w, "\nYour route is %s. The times are estimates, and exclude breaks.\n", chosen)
}
