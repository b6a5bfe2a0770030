package main

import (
	"errors"
	"strconv"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
)

// promptParser returns the parser for the command lines that are entered at a prompt.
func promptParser() clustercmd.Parser {
	var mu sync.Mutex // cobra changes a command while it looks up its flags
	root := sync.OnceValue(newRoot)
	return func(args []string) clustercmd.Invocation {
		mu.Lock()
		defer mu.Unlock()
		return parseInvocation(root(), args)
	}
}

// parseInvocation reads a command line as root.Execute does, but sets no flag and runs nothing.
func parseInvocation(root *cobra.Command, args []string) clustercmd.Invocation {
	root.InitDefaultHelpCmd()
	cmd, args, _ := root.Find(args) // an unknown command is an operand of the root
	defined := pflag.NewFlagSet("", pflag.ContinueOnError)
	defined.BoolP("help", "h", false, "") // cobra adds it only after Find
	defined.AddFlagSet(cmd.LocalFlags())
	defined.AddFlagSet(cmd.InheritedFlags())

	in := clustercmd.Invocation{Flags: map[string]string{}}
	_, in.Command, _ = strings.Cut(cmd.CommandPath(), " ")
	err := defined.ParseAll(args, func(f *pflag.Flag, value string) error {
		if on, err := strconv.ParseBool(value); err == nil && f.Value.Type() == "bool" {
			value = strconv.FormatBool(on)
		}
		in.Flags[f.Name] = value
		return nil
	})
	in.Operands = defined.Args()

	placeholders := strings.Fields(cmd.Use)[1:]
	if missing, ok := errors.AsType[*pflag.ValueRequiredError](err); ok {
		flag := missing.GetFlag()
		in.Next, in.Choices = strings.ToUpper(flag.Name), flag.Annotations[flagChoices]
	} else if len(in.Operands) < len(placeholders) {
		in.Next = placeholders[len(in.Operands)]
	}
	return in
}
