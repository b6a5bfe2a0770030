package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

const importHelp = `To import many records, use --file, or pass - instead of JSON to read standard
input. The input is JSON Lines, one JSON value, or a JSON array of records. It
may be compressed with gzip. The import stops at the first record that fails,
lists the lines that were stored, and prints a command that resumes it. The exit
status then describes the record that failed, or is 3 if any outcome is unknown.`

// importGrace is how long an interrupted import waits for the outcomes of the records in flight.
const importGrace = 5 * time.Second

// importBallast is the size of an allocation that makes garbage collections rarer while the heap is small. It is never
// touched, so it takes no physical memory. A higher GOGC would also multiply the memory for a large record.
const importBallast = 32 << 20

// importFlags are the flags of "append" that apply to a file or to standard input.
type importFlags struct {
	file, format, skip, ack string
	noTags                  bool
	maxValues               int
	// recordType also applies to a single record.
	recordType string
}

var ackLevels = map[string]task.AckLevel{"processed": task.FullAck, "stored": task.AppendAck}

func (f *importFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.file, "file", "", "import the records in this file")
	flags.StringVar(&f.recordType, "type", "", "read the JSON as this struct type of the module, or as a Map")
	_ = cmd.RegisterFlagCompletionFunc("type", completeRecordTypes) // cannot fail, because the flag exists
	flags.StringVar(&f.format, "format", "auto", "layout of the imported input: auto, lines or array")
	flags.StringVar(&f.skip, "skip", "",
		"lines or array elements to omit from the import, such as 1-40,42; can be repeated")
	flags.StringVar(&f.ack, "ack", "processed", "state that an import waits for: processed or stored")
	flags.BoolVar(&f.noTags, "no-tags", false, "import plain JSON, in which #__ has no special meaning")
	flags.IntVar(&f.maxValues, "max-values", transfer.DefaultMaxValues,
		"limit for the keys and values in one imported record, or 0 for none; the default does not apply to JSON Lines")
}

// isImport reports whether the append command should import records from a file or from standard input.
func (f *importFlags) isImport(cmd *cobra.Command, args []string) (bool, error) {
	set := cmd.Flags().Changed
	switch {
	case set("file") && len(args) != 2:
		return false, fmt.Errorf(`with --file, %q takes MODULE '*DEPOT', but got %q`+
			"\nExample: ramaworkshop append Users '*users' --file users.jsonl", cmd.CommandPath(), args)
	case set("file"):
		return true, nil
	case len(args) == 3 && args[2] == "-":
		f.file = "-"
		return true, nil
	}
	for _, name := range []string{"format", "skip", "ack", "no-tags", "max-values"} {
		if set(name) {
			return false, fmt.Errorf("flags such as --%s apply only to an import: use --file, or pass - to read standard "+
				"input", name)
		}
	}
	return false, nil
}

// importJob holds everything that is needed to start appending a file's records to a depot.
type importJob struct {
	c       *client.Opened
	program *task.Program
	reader  *transfer.Reader
	skip    transfer.Ranges
	meter   meter
}

// prepare checks the arguments, opens the input and connects to the cluster. Both opening and connecting can block.
func (f *importFlags) prepare(cmd *cobra.Command, module, depot string, job *importJob) (err error) {
	format := transfer.Format(f.format)
	if !slices.Contains([]transfer.Format{transfer.Auto, transfer.Lines, transfer.Array}, format) {
		return fmt.Errorf("invalid value %q for --format: expected auto, lines or array", f.format)
	}
	if _, ok := ackLevels[f.ack]; !ok {
		return fmt.Errorf("invalid value %q for --ack: expected processed or stored", f.ack)
	}
	if f.maxValues < 0 {
		return fmt.Errorf("invalid value %d for --max-values: expected a positive integer, or 0 for no limit", f.maxValues)
	}
	if job.skip, err = transfer.ParseRanges(f.skip); err != nil {
		return fmt.Errorf("invalid value for --skip: %w", err)
	}
	in := os.Stdin
	if f.file != "-" {
		if in, err = os.Open(f.file); err != nil { // the file stays open until the process exits
			return err
		}
	}
	if info, err := in.Stat(); err == nil && info.Mode().IsRegular() {
		job.meter.total.Store(info.Size())
	}
	target := targetOf(cmd)
	if job.c, err = target.open(cmd.Context()); err != nil {
		return err
	}
	stopExplaining := target.explainDelay(cmd, job.c, module)
	if err = checkDepotName(job.c, module, depot); err == nil {
		_, err = job.c.DepotInfo(cmd.Context(), module, depot)
	}
	if err == nil {
		job.program, err = job.c.Program(module)
	}
	var form valuejson.Form
	if stopExplaining(); err == nil {
		form, err = f.form(cmd, job.program)
	}
	if err == nil {
		job.reader, err = transfer.NewReader(meteredReader{in, &job.meter}, format, job.skip)
	}
	if err != nil {
		_ = job.c.Close() // ignore this error in favor of the earlier one
		return err
	}
	job.reader.Form, job.reader.MaxValues = form, f.maxValues
	// Relax the default --max-values limit for JSON Lines input. The limit guards against importing a whole file as one
	// record by mistake, but JSON Lines has one record per line.
	if !cmd.Flags().Changed("max-values") {
		job.reader.TrustLines = true
		if format == transfer.Lines || linesName.MatchString(f.file) {
			job.reader.MaxValues = 0
		}
	}
	if left := transfer.MemoryLeft(); left > 0 {
		job.reader.MaxMemory = left
		// Set Go's memory limit, so that the garbage collector runs before memory is exhausted.
		debug.SetMemoryLimit(min(left, debug.SetMemoryLimit(-1)))
	}
	return nil
}

var (
	csvName   = regexp.MustCompile(`(?i)\.csv(\.gz)?$`)
	linesName = regexp.MustCompile(`(?i)\.(jsonl|ndjson)(\.gz)?$`)
)

// importResult is the JSON output of an import.
type importResult struct {
	Error string `json:"error,omitempty"`
	Unit  string `json:"unit"`
	transfer.Report
	// Resume is the command that appends the remaining records.
	Resume string `json:"resume,omitempty"`
}

func (f *importFlags) run(cmd *cobra.Command, module, depot string) error {
	ctx, job := cmd.Context(), &importJob{}
	if err := unlessInterrupted(ctx, func() error { return f.prepare(cmd, module, depot, job) }); err != nil {
		if errors.Is(err, context.Canceled) {
			err = context.Cause(ctx)
		}
		return failedAppend(err, false)
	}
	defer job.c.Close()
	if job.reader.MaxMemory == 0 {
		defer runtime.KeepAlive(make([]byte, importBallast))
	}
	isUnhandled := f.warnOfType(cmd, job.program, depot)
	hide := func() {}
	if f.file != "-" || !term.IsTerminal(os.Stdin.Fd()) {
		hide = job.meter.show("records")
	}
	to := transfer.Depot{
		Client: job.c, Module: module, Name: depot, Level: ackLevels[f.ack], Grace: importGrace,
		ChecksFirst: f.recordType == "",
	}
	report, err := transfer.Import(ctx, to, job.program, job.reader, job.meter.records.Store)
	hide()
	if first, ok := errors.AsType[transfer.UnhandledMap](err); ok {
		return failedAppend(f.unhandledError(cmd, job, depot, first), false)
	}
	out := importResult{Unit: job.reader.Format.Unit(), Report: report}
	if report.Unhandled > 0 && !isUnhandled {
		printLine(cmd.ErrOrStderr(), "No topology handles %s of this import. The topologies that read %s handle only "+
			"these types: %s. To import records as one of them, use --type.",
			plural.Count(int(report.Unhandled), "stored record"), depot, strings.Join(report.HandledTypes, ", "))
	}
	if err != nil {
		isTable := errors.Is(err, transfer.ErrTable)
		if !isTable && report.FailedAt == 1 && report.Records+report.UnknownRecords == 0 && csvName.MatchString(f.file) {
			err = fmt.Errorf("%w\nIf the file is CSV, as its name suggests, %s", err, job.reader.ConvertCSV())
		}
		if f.recordType == "" && report.FailedMap != nil {
			if name := fittingType(job.program, job.program.RecordTypes.Names(), report.FailedMap); name != "" {
				err = fmt.Errorf("%w\nThe record was read as a Map. If the module expects a struct, name it, as in: "+
					"--type %s", err, name)
			}
		}
		skip := transfer.Union(job.skip, report.Stored, report.Unknown)
		failsAgain := isTable || errors.Is(err, transfer.ErrTooLarge) && report.Records+report.UnknownRecords == 0
		if !report.Complete && !failsAgain {
			// The rest of an import that has begun must not be refused because it happens to start with a Map.
			if f.recordType == "" && report.Records > 0 && job.program.Drops(depot, value.EmptyMap) {
				f.recordType = valuejson.MapType
			}
			out.Resume = f.resumeCommand(cmd, module, depot, job.reader.Format, skip,
				errors.Is(err, transfer.ErrTooManyValues))
		}
		return f.importError(err, out, module, job.skip)
	}
	if asJSON, _ := cmd.Flags().GetBool("json"); asJSON {
		return printJSON(cmd.OutOrStdout(), out)
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "Appended %s to %s.\n", plural.Count(int(report.Records), "record"), depot)
	return err
}

// resumeCommand returns the command line with which the user can resume this import. The skip argument says which
// records of the input to leave out. If liftLimit is true, the command also turns off --max-values.
func (f *importFlags) resumeCommand(
	cmd *cobra.Command, module, depot string, format transfer.Format, skip transfer.Ranges, liftLimit bool,
) string {
	words := []string{module, depot, "--file", f.file}
	if f.file == "-" {
		words = []string{module, depot, "-"}
	}
	for _, name := range []string{"dir", "cluster", "tls-dir", "ack"} {
		if flag := cmd.Flag(name); flag.Changed {
			words = append(words, "--"+name, flag.Value.String())
		}
	}
	if liftLimit {
		words = append(words, "--max-values", "0")
	} else if flag := cmd.Flag("max-values"); flag.Changed {
		words = append(words, "--max-values", flag.Value.String())
	}
	if f.recordType != "" {
		words = append(words, "--type", f.recordType)
	}
	if f.noTags {
		words = append(words, "--no-tags")
	}
	// Always pass --format with --skip, because the format decides whether --skip counts lines or array elements.
	// Auto-detection might pick another format after the user edits the input.
	if len(skip) > 0 || cmd.Flags().Changed("format") {
		words = append(words, "--format", string(format))
	}
	if len(skip) > 0 {
		words = append(words, "--skip", skip.String())
	}
	line := cmd.CommandPath()
	for _, w := range words {
		line += " " + cliargs.Quote(w)
	}
	return line
}

// howToRun returns the words that introduce a result of resumeCommand.
func (f *importFlags) howToRun() string {
	if f.file == "-" {
		return "send the same input to"
	}
	return "run"
}

// importError returns the error for an import that stopped early. The error has a text form and a JSON form.
func (f *importFlags) importError(err error, out importResult, module string, skipped transfer.Ranges) error {
	out.Error = err.Error()
	text, code := f.report(err, out, module, skipped, transfer.Ranges.String)
	if short, _ := f.report(err, out, module, skipped, abbreviateRanges); short != text {
		if file, err := saveReport(text); err == nil {
			text = short + "\nThe complete lists are in " + file + "."
		}
	}
	return &failure{errors.New(text), code, out}
}

// When an import stops early, its report lists input lines as ranges, such as "1-40,42". A list of more than maxRanges
// ranges is abbreviated, so that it does not bury the rest of the report.
const maxRanges = 12

func abbreviateRanges(rs transfer.Ranges) string {
	if len(rs) <= maxRanges {
		return rs.String()
	}
	return fmt.Sprintf("%v,… (%d more ranges)", rs[:3], len(rs)-3)
}

func saveReport(text string) (file string, err error) {
	f, err := os.CreateTemp("", "ramaworkshop-import-*.txt")
	if err != nil {
		return "", err
	}
	_, err = fmt.Fprintln(f, text)
	return f.Name(), errors.Join(err, f.Close())
}

// report returns the message and the exit status for an import that stopped early.
//
// The message uses formatRanges to list which parts of the input were stored or skipped. It always shows the full
// command for resuming the import.
func (f *importFlags) report(
	err error, out importResult, module string, skipped transfer.Ranges, formatRanges func(transfer.Ranges) string,
) (text string, code int) {
	units, code := out.Unit+"s", exitUsage
	named := func(rs transfer.Ranges) string {
		if len(rs) == 1 && rs[0].From == rs[0].To {
			return out.Unit + " " + formatRanges(rs)
		}
		return units + " " + formatRanges(rs)
	}
	lines := []string{errorText(err)}
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	if out.ThrownAt > out.FailedAt {
		add("The first record on which a statement failed is %s %d.", out.Unit, out.ThrownAt)
	}
	if len(skipped) > 0 {
		add("Skipped: %s.", named(skipped))
	}
	if out.Records == 0 {
		add("Stored: nothing.")
	} else {
		add("Stored: %s (%s).", named(out.Stored), plural.Count(int(out.Records), "record"))
	}
	if len(out.Unprocessed) > 0 {
		add(`Stored, but not processed: %s. Run "ramaworkshop status %s" to see whether they are being retried. To `+
			"import without waiting for the topologies, use --ack stored.", named(out.Unprocessed), cliargs.Quote(module))
		if out.Unprocessed.Has(out.FailedAt) {
			code = exitNotYet
		}
	}
	if len(out.Unknown) > 0 {
		add("Unknown: %s (%s). These may or may not have been stored.", named(out.Unknown),
			plural.Count(int(out.UnknownRecords), "record"))
		code = exitBroken
	}
	if out.Resume != "" {
		add("The other %s were not stored. To append them without duplicates, keep the %s numbers unchanged and %s:\n  %s",
			units, out.Unit, f.howToRun(), out.Resume)
	}
	if len(out.Unknown) > 0 {
		add("That command omits the unknown %s. To send them again, which can create duplicates, use --skip %s instead.",
			units, cliargs.Quote(transfer.Union(skipped, out.Stored).String()))
	}
	return strings.Join(lines, "\n"), code
}
