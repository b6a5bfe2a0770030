package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

// form returns the way to read a record's JSON, which --type and --no-tags select.
func (f *importFlags) form(cmd *cobra.Command, p *task.Program) (valuejson.Form, error) {
	name := valuejson.MapType
	if cmd.Flags().Changed("type") {
		name = f.recordType
	}
	if name == valuejson.MapType && f.noTags {
		return valuejson.Plain, nil
	}
	form, err := p.RecordTypes.Form(name)
	if err != nil {
		return nil, fmt.Errorf("invalid value for --type: %w", err)
	}
	return form, nil
}

// warnOfType prints a warning if --type names a struct that no topology of the depot handles, and reports whether it
// did. The import is not refused, because another module or a later version may read the records.
func (f *importFlags) warnOfType(cmd *cobra.Command, p *task.Program, depot string) bool {
	if f.recordType == "" || f.recordType == valuejson.MapType {
		return false
	}
	form, _ := f.form(cmd, p)                      // prepare has checked the type
	zero, _ := valuejson.Parse([]byte("{}"), form) // every field is optional
	types := p.Unhandled(depot, zero)
	if types != nil {
		printLine(cmd.ErrOrStderr(), "No topology will handle these records. The topologies that read %s handle only "+
			"these types: %s.", depot, strings.Join(types, ", "))
	}
	return types != nil
}

// unhandledError returns the error for an import that was refused because of its first record. The suggested command
// names the first type that can hold this record.
func (f *importFlags) unhandledError(
	cmd *cobra.Command, job *importJob, depot string, first transfer.UnhandledMap,
) error {
	types := job.program.Unhandled(depot, first.Record)
	f.recordType = cmp.Or(fittingType(job.program, types, first.Record), types[0])
	return fmt.Errorf("nothing was stored: %w, but the topologies that read %s handle only these types: %s\n"+
		"To import the records as %s, %s:\n  %s\nTo store them as Maps anyway, use --type Map",
		first, depot, strings.Join(types, ", "), f.recordType, f.howToRun(),
		f.resumeCommand(cmd, job.program.Name, depot, job.reader.Format, job.skip, false))
}

// fittingType returns the first of the named struct types that can hold a record, or "".
func fittingType(p *task.Program, names []string, record *value.Map) string {
	text, _ := json.Marshal(value.JSON(record)) // value.JSON returns only what can be encoded
	for _, name := range names {
		if form, err := p.RecordTypes.Form(name); err == nil {
			if _, err := valuejson.Parse(text, form); err == nil {
				return name
			}
		}
	}
	return ""
}

// completeRecordTypes completes the value of --type. The types that the depot's topologies handle come first.
func completeRecordTypes(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	complete := completeModuleArgs(targetOf(cmd), func(p *task.Program, _ []string) []string {
		var handled, others []string
		for _, name := range append(p.RecordTypes.Names(), valuejson.MapType) {
			if len(args) > 1 && slices.Contains(p.Handled(args[1]), (&value.RecordType{Name: name}).Short()) {
				handled = append(handled, name)
			} else {
				others = append(others, name)
			}
		}
		return append(handled, others...)
	})
	names, directive := complete(cmd, args[:1], prefix)
	return names, directive | cobra.ShellCompDirectiveKeepOrder
}
