package main

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newProject() *cobra.Command {
	var o workshop.ProjectOptions
	cmd := &cobra.Command{
		Use: "new DIR", Short: "Create a project for a module of your own", Args: cobra.ExactArgs(1),
		Long: `Create DIR with a small working module in main.go, and a go.mod that gives your
editor completion and type checking without a network. DIR must be new or empty.

With --service, DIR is a package of several files with a module, invariants, a
client and tests, and DIR/cmd/server is an HTTP server for it.`,
		Example: "  ramaworkshop new seats\n  ramaworkshop new seats --service --module-path github.com/acme/seats",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := workshop.NewProject(args[0], o); err != nil {
				return err
			}
			w, dir := cmd.OutOrStdout(), shellPath(args[0])
			operand := dir
			if found, _, _ := cmd.Root().Find([]string{dir}); found != cmd.Root() { // the name of a command
				operand = cliargs.LocalName(dir)
			}
			printLine(w, "Created %s. To run and review it on every save:", dir)
			printLine(w, "  ramaworkshop %s", operand)
			if o.Service {
				printLine(w, "To run its tests and its server:")
				printLine(w, "  cd %s", dir)
				fmt.Fprint(w, "  ramaworkshop link\n  go test ./...\n  go run ./cmd/server\n")
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&o.Service, "service", false, "create a module package with tests and an HTTP server")
	cmd.Flags().StringVar(&o.ModulePath, "module-path", "", "path of the Go module (default: example.com/DIR)")
	return cmd
}

func newLink() *cobra.Command {
	library := ""
	cmd := &cobra.Command{
		Use: "link [DIR]", Short: "Switch a project from the stubs to the real library", Args: cobra.MaximumNArgs(1),
		Long: `Make the Go module in DIR, or around it, use the library in a clone of the
ramaworkshop repository, so that "go test" and "go run" work. The command edits
go.mod and go.sum, and removes the stubs that "ramaworkshop new" wrote. It needs
no network. Run it again after you update the clone, or move it or the project.`,
		Example: "  ramaworkshop link\n  ramaworkshop link seats --library ~/src/ramaworkshop",
		RunE: func(cmd *cobra.Command, args []string) error {
			file, clone, err := workshop.Link(filepath.Clean(strings.Join(args, "")), library)
			if err != nil {
				return err
			}
			printLine(cmd.OutOrStdout(), "%s now uses the library in %s.", shellPath(file), clone)
			return nil
		},
	}
	cmd.Flags().StringVar(&library, "library", "",
		"clone of the repository (default: the one that this command was built from)")
	return cmd
}
