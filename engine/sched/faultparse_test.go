package sched

import (
	"strings"
	"testing"
)

// TestWhatIsNoFault checks that the error for an invalid fault suggests a correction.
func TestWhatIsNoFault(t *testing.T) {
	for text, want := range map[string]string{
		"lose, double":                       `separate faults with semicolons, as in "lose; double"`,
		"lose hop 3, Stop task 1 and delay":  `as in "lose hop 3; stop task 1; delay"`,
		"lose hop 0":                         `invalid fault "lose hop 0": hops are numbered from 1`,
		"stop; delay hop -1":                 `invalid fault "delay hop -1": hops are numbered from 1`,
		"stop task 3 after write 0":          "writes are numbered from 1",
		"lose hop 0, double":                 "separate multiple faults with semicolons",
		"lose double":                        "separate multiple faults with semicolons",
		"lose the keys":                      `use "stop", "lose", "double", "delay" or "rerun"`,
		"rerun 0 records":                    "the number of records must be from 1 to 100",
		"rerun 101 records":                  "the number of records must be from 1 to 100",
		"rerun hop 2":                        `"rerun 2 records of task 3 after write 2"`,
		"partition":                          `use "crash leader", "partition leader" or "partition follower"`,
		"crash follower":                     `use "crash leader"`,
		"crash leader task 1":                `such as "of task 3 after write 2"`,
		"crash leader after write 0":         "writes are numbered from 1",
		"stop task -1":                       `use "stop"`,
		",":                                  `use "stop"`,
		" ; ":                                "no fault specified",
		"stop task 3, after write 2; double": `invalid fault "stop task 3, after write 2"`,
	} {
		if fs, err := ParseFaults(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v; want %s", text, fs, err, want)
		}
	}
}

func TestParseFaults(t *testing.T) {
	for text, want := range map[string]Fault{
		"crash leader":                             {CrashLeader, AnyTask, 0, 0},
		"crash leader after write 2":               {CrashLeader, AnyTask, 2, 0},
		"partition leader of task 3 after write 2": {PartitionLeader, 3, 2, 0},
		"partition follower of task 0":             {PartitionFollower, 0, 0, 0},
		"rerun":                                    {Rerun, AnyTask, 0, 0},
		"rerun 1 record":                           {Rerun, AnyTask, 0, 1},
		"rerun task 3 after write 2":               {Rerun, 3, 2, 1},
		"rerun 2 records of task 3 after write 5":  {Rerun, 3, 5, 2},
	} {
		if fs, err := ParseFaults(text); err != nil || len(fs) != 1 || fs[0] != want || want.String() != text {
			t.Errorf("%q: %v, %v; want %v", text, fs, err, want)
		}
	}
}
