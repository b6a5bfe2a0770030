package torture

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
)

// Options configure a run. The names in errors are those of the command's flags.
type Options struct {
	// Program is the ramaworkshop executable that the nodes run.
	Program string
	// The run ends after Minutes, or when each workload has seen Kills kills of a leader. Zero means no limit.
	Minutes float64
	Kills   int
	Seed    uint64
	// Workloads and Faults are subsets of the variables with these names. If they are empty, Complete sets defaults.
	Workloads, Faults []string
	// Rate is the highest number of operations per second of each workload.
	Rate int
	// Namespaces puts each node in a network namespace. The process must have been started by Isolate.
	Namespaces bool
	// Log receives a line for each fault.
	Log io.Writer
}

const mostMinutes, mostRate = 7 * 24 * 60, 100_000

// Complete checks the options and fills in defaults.
func (o *Options) Complete() error {
	switch {
	case math.IsNaN(o.Minutes) || o.Minutes < 0 || o.Minutes > mostMinutes:
		return fmt.Errorf("--minutes must be between 0 and %d, but got %v", mostMinutes, o.Minutes)
	case o.Kills < 0:
		return fmt.Errorf("--kills must be positive, but got %d", o.Kills)
	case o.Minutes == 0 && o.Kills == 0:
		return errors.New("specify the length of the run with --minutes or --kills, such as --minutes 5")
	case o.Rate < 1 || o.Rate > mostRate:
		return fmt.Errorf("--rate must be between 1 and %d, but got %d", mostRate, o.Rate)
	}
	if len(o.Workloads) == 0 {
		o.Workloads = Workloads
	}
	hasSet := slices.Contains(o.Workloads, "set")
	switch {
	case len(o.Faults) > 0:
	case o.Kills > 0:
		o.Faults = []string{"kill"}
	default:
		o.Faults = slices.DeleteFunc(slices.Clone(Faults), func(fault string) bool {
			return fault == oneWay && !o.Namespaces || fault == replay && !hasSet
		})
	}
	err := errors.Join(checkNames("workloads", o.Workloads, Workloads), checkNames("faults", o.Faults, Faults))
	switch {
	case err != nil:
		return err
	case slices.Contains(o.Faults, oneWay) && !o.Namespaces:
		return errors.New("the fault one-way requires --namespaces")
	case slices.Contains(o.Faults, replay) && !hasSet:
		return errors.New("the fault replay requires the workload set: add it to --workloads")
	case o.Kills > 0 && !slices.Contains(o.Faults, "kill"):
		return errors.New("--kills requires the fault kill: add it to --faults")
	}
	return nil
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

// Command returns the command that repeats the fault schedule.
func (o Options) Command() string {
	command := "ramaworkshop torture"
	if o.Minutes > 0 {
		command += fmt.Sprint(" --minutes ", o.Minutes)
	}
	if o.Kills > 0 {
		command += fmt.Sprint(" --kills ", o.Kills)
	}
	command += fmt.Sprintf(" --seed %d --workloads %s --faults %s --rate %d", o.Seed, strings.Join(o.Workloads, ","),
		strings.Join(o.Faults, ","), o.Rate)
	if o.Namespaces {
		command += " --namespaces"
	}
	return command
}
