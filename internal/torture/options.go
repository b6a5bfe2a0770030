package torture

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
)

// Options configure a run. Error messages refer to an option by its command-line flag, such as --minutes.
type Options struct {
	// Program is the ramaworkshop executable that the nodes run.
	Program string
	// The run ends when it reaches any of these limits. Minutes is the duration. Kills is the number of leader kills
	// per workload. Rounds is the number of times that each fault is injected. Zero means no limit.
	Minutes float64
	Kills   int
	Rounds  int
	Seed    uint64
	// Workloads and Faults select the workloads to run and the faults to inject. The package variables [Workloads] and
	// [Faults] list the valid names. [Options.Complete] replaces an empty list with the default.
	Workloads, Faults []string
	// Rate limits each workload to this many operations per second.
	Rate int
	// Namespaces runs each node in its own network namespace. It works only in a process started by [Isolate].
	Namespaces bool
	// Log receives a line for each fault.
	Log io.Writer
	// Skipped holds the default faults that this run cannot inject, as a map from name to reason. It is set by
	// [Options.Complete].
	Skipped map[string]string
}

const maxMinutes, maxRounds, maxRate = 7 * 24 * 60, 100_000, 100_000

// Complete checks the options and fills in defaults.
func (o *Options) Complete() error {
	switch {
	case math.IsNaN(o.Minutes) || o.Minutes < 0 || o.Minutes > maxMinutes:
		return fmt.Errorf("--minutes must be between 0 and %d, but got %v", maxMinutes, o.Minutes)
	case o.Kills < 0:
		return fmt.Errorf("--kills must be positive, but got %d", o.Kills)
	case o.Rounds < 0 || o.Rounds > maxRounds:
		return fmt.Errorf("--rounds must be between 1 and %d, but got %d", maxRounds, o.Rounds)
	case o.Minutes == 0 && o.Kills == 0 && o.Rounds == 0:
		return errors.New("specify the length of the run with --minutes, --rounds or --kills, such as --minutes 5")
	case o.Rate < 1 || o.Rate > maxRate:
		return fmt.Errorf("--rate must be between 1 and %d, but got %d", maxRate, o.Rate)
	}
	if len(o.Workloads) == 0 {
		// Omit the "bulk" workload from a run with --kills, because its large records would distort the measured
		// failover times.
		o.Workloads = slices.DeleteFunc(slices.Clone(Workloads), func(w string) bool { return w == "bulk" && o.Kills > 0 })
	}
	switch {
	case len(o.Faults) > 0:
	case o.Kills > 0:
		o.Faults = []string{"kill"}
	default:
		o.Skipped = map[string]string{}
		for _, fault := range Faults {
			if missing := o.unmetRequirement(fault); missing != "" {
				o.Skipped[fault] = "requires " + missing
			} else {
				o.Faults = append(o.Faults, fault)
			}
		}
	}
	err := errors.Join(checkNames("workloads", o.Workloads, Workloads), checkNames("faults", o.Faults, Faults))
	if err != nil {
		return err
	}
	for _, fault := range o.Faults {
		if missing := o.unmetRequirement(fault); missing != "" {
			return fmt.Errorf("the fault %s requires %s", fault, missing)
		}
	}
	if o.Kills > 0 && !slices.Contains(o.Faults, "kill") {
		return errors.New("--kills requires the fault kill: add it to --faults")
	}
	return nil
}

// unmetRequirement returns what this run still needs in order to inject the fault, for example the flag "--namespaces".
// It returns "" if nothing is missing.
func (o *Options) unmetRequirement(fault string) string {
	switch {
	case fault == oneWay && !o.Namespaces:
		return "--namespaces"
	case fault == replay && !slices.Contains(o.Workloads, "set"):
		return "the workload set: add it to --workloads"
	case fault == hangDisk || fault == slowDisk:
		return missingDiskSupport()
	}
	return ""
}

func checkNames(flag string, names, known []string) error {
	for i, name := range names {
		if !slices.Contains(known, name) {
			return fmt.Errorf("invalid value %q for --%s: expected one or more of %s", name, flag, strings.Join(known, ", "))
		}
		if slices.Contains(names[:i], name) {
			return fmt.Errorf("--%s lists %s twice", flag, name)
		}
	}
	return nil
}

// Command returns a shell command that repeats the run with the same schedule of faults.
func (o Options) Command() string {
	command := "ramaworkshop torture"
	if o.Minutes > 0 {
		command += fmt.Sprint(" --minutes ", o.Minutes)
	}
	if o.Kills > 0 {
		command += fmt.Sprint(" --kills ", o.Kills)
	}
	if o.Rounds > 0 {
		command += fmt.Sprint(" --rounds ", o.Rounds)
	}
	command += fmt.Sprintf(" --seed %d --workloads %s --faults %s --rate %d", o.Seed, strings.Join(o.Workloads, ","),
		strings.Join(o.Faults, ","), o.Rate)
	if o.Namespaces {
		command += " --namespaces"
	}
	return command
}
