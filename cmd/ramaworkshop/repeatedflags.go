package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// When a flag is given twice, pflag normally keeps only the last value. These tables list the exceptions. A key such as
// "file" covers --file in every command, and "run faults" covers --faults only in the run command.
var (
	// listFlags holds the flags whose values are joined, and the separator for each. For example, "--skip 1 --skip 5"
	// means "--skip 1,5".
	listFlags = map[string]string{"append skip": ",", "run faults": "; ", "step faults": "; "}
	// singleFlags lists the flags that may not be repeated with different values. For example, "--file a --file b" is
	// an error, because the input would be ambiguous.
	singleFlags = map[string]bool{
		"file": true, "source": true, "module": true, "system-module": true, "output": true, "journal": true,
		"backup to": true, "restore from": true, "restore id": true, "depot partition": true, "select pkey": true,
		"profile node": true, "profile kind": true, "node recover data": true, "tls init tls-dir": true,
		"token create role": true,
	}
)

// flagRule looks up a command's flag in a table. The key "COMMAND FLAG" takes precedence over the key "FLAG".
func flagRule[T any](table map[string]T, cmd *cobra.Command, flag string) (rule T, ok bool) {
	_, command, _ := strings.Cut(cmd.CommandPath(), " ")
	if rule, ok = table[command+" "+flag]; !ok {
		rule, ok = table[flag]
	}
	return rule, ok
}

// repeatable wraps a pflag.Value, and records each distinct value that the flag is given.
type repeatable struct {
	pflag.Value
	// separator is used to join the values of a repeated flag. It is empty if the flag takes only one value.
	separator string
	values    []string
}

// Set implements pflag.Value.
func (r *repeatable) Set(text string) error {
	if text != "" && !slices.Contains(r.values, text) {
		r.values = append(r.values, text)
	}
	if r.separator != "" {
		text = strings.Join(r.values, r.separator)
	} else if text == "" && len(r.values) > 0 {
		r.values = append(r.values, text)
	}
	return r.Value.Set(text)
}

// trackRepeats makes the flags in listFlags and singleFlags record every value that they are given, instead of only the
// last. It recurses into subcommands.
func trackRepeats(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		_, isSlice := f.Value.(pflag.SliceValue)
		separator, isList := flagRule(listFlags, cmd, f.Name)
		if single, _ := flagRule(singleFlags, cmd, f.Name); (single || isList) && !isSlice {
			f.Value = &repeatable{Value: f.Value, separator: separator}
		}
	})
	for _, sub := range cmd.Commands() {
		trackRepeats(sub)
	}
}

// checkRepeats returns an error if a single-valued flag was repeated with different values.
func checkRepeats(cmd *cobra.Command) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if r, ok := f.Value.(*repeatable); ok && r.separator == "" && len(r.values) > 1 && err == nil {
			err = fmt.Errorf("--%s takes one value, but got %q and %q: remove one, or run the command once for each", f.Name,
				r.values[0], r.values[1])
		}
	})
	return err
}
