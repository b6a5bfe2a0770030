package clustercmd

// A Parser reads the arguments of a command line with the program's own definitions of its commands and flags. It
// stops at the first flag that the program would not recognize. It does no I/O, and is safe for concurrent use.
type Parser func(args []string) Invocation

// Invocation is the meaning of a command line.
type Invocation struct {
	// Command is the full name of the command, such as "cluster down".
	Command  string
	Operands []string
	// Flags has the last value of each flag that was given, by its long name. A Boolean is "true" or "false".
	Flags map[string]string

	// Next names the argument that can follow, such as "MODULE". Choices lists its values, if they are fixed.
	Next    string
	Choices []string
}

func (in Invocation) isOn(flag string) bool { return in.Flags[flag] == "true" }

// runs reports whether the line runs a command, as opposed to printing its help.
func (in Invocation) runs(command string) bool { return in.Command == command && !in.isOn("help") }

// target returns the cluster that the flags select, or the zero value.
func (in Invocation) target() Target {
	return Target{Address: in.Flags["cluster"], Dir: in.Flags["dir"]}
}
