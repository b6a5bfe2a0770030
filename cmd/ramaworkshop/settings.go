package main

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// settle gives the flags that were not given on the command line their values from the environment, or from a file
// with lines such as "name = node1".
func settle(cmd *cobra.Command, file string) error {
	flags := cmd.LocalNonPersistentFlags()
	if file == "" {
		file = os.Getenv(variable("config"))
	}
	values := map[string]string{}
	if file != "" {
		var names []string
		flags.VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
		b, err := os.ReadFile(file)
		if err != nil {
			return fmt.Errorf("--config: %w", err)
		}
		for n, line := range strings.Split(string(b), "\n") {
			if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
				continue
			}
			name, value, ok := strings.Cut(line, "=")
			name = strings.TrimSpace(name)
			switch {
			case !ok:
				return fmt.Errorf("%s:%d: expected NAME = VALUE, such as name = node1", file, n+1)
			case !slices.Contains(names, name) || name == "config" || name == "help":
				return fmt.Errorf("%s:%d: unknown flag --%s%s", file, n+1, name, meant(name, names))
			}
			values[name] = strings.TrimSpace(value)
		}
	}
	var err error
	flags.VisitAll(func(f *pflag.Flag) {
		value, from := values[f.Name], file
		if v, ok := os.LookupEnv(variable(f.Name)); ok {
			value, from = v, variable(f.Name)
		}
		if f.Changed || value == "" || err != nil || f.Name == "config" || f.Name == "help" {
			return
		}
		if bad := flags.Set(f.Name, value); bad != nil { // which quotes the value
			err = fmt.Errorf("%s: cannot set --%s: %w", from, f.Name, bad)
		}
	})
	return err
}

func meant(name string, names []string) string {
	if like := near.Name(name, names); like != "" {
		return fmt.Sprintf("; did you mean %s?", like)
	}
	return ""
}

// variable is the name of a flag in the environment.
func variable(flag string) string {
	return "RAMAWORKSHOP_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}
