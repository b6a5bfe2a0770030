package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// This file names the local form of the commands and flags of Rama's CLI.

var ramaCommands = map[string]string{
	"scaleExecutors": "scale", "moduleStatus": "status", "taskGroupsStatus": "status", "setOption": "set-option",
	"pauseTopology": "pause-topology", "resumeTopology": "resume-topology", "runClj": "run", "runJava": "run",
}

const useSetOption = `use "ramaworkshop set-option" after the launch, or Setup.SetOption in the module`

// ramaFlags has the flags that differ in more than their spelling.
var ramaFlags = map[string]string{
	"jar":                  `use "deploy --source" with a Go file or a package directory`,
	"configOverrides":      `use "deploy --set KEY=VALUE" for the module's own settings, and "set-option" for options`,
	"moduleOptions":        useSetOption,
	"topologyOptions":      useSetOption,
	"depotOptions":         useSetOption,
	"pstateOptions":        useSetOption,
	"reassignSupervisors":  `use "ramaworkshop node drain", or "ramaworkshop node remove" for a lost node`,
	"forceReassign":        `use "ramaworkshop rebuild" for a module that has lost most of its replicas`,
	"useInternalHostnames": "use --cluster with the address of any node",
}

// ramaCommandError returns an error if word is a command of Rama that has another name here.
func ramaCommandError(word string) error {
	if local := ramaCommands[word]; local != "" {
		return fmt.Errorf(`%s is a command of Rama; here, use "ramaworkshop %s"`, word, local)
	}
	return nil
}

// withLocalFlag adds the local form to the error for an unknown flag, if there is one.
func withLocalFlag(cmd *cobra.Command, unknown *pflag.NotExistError) error {
	if err := ramaCommandError(cmd.Flags().Arg(0)); err != nil && !cmd.HasParent() {
		return err
	}
	name := unknown.GetSpecifiedName()
	advice := ramaFlags[name]
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if strings.EqualFold(strings.ReplaceAll(f.Name, "-", ""), name) { // as --system-module is for --systemModule
			advice = "use --" + f.Name
		}
	})
	if advice == "" {
		return unknown
	}
	return fmt.Errorf("%w; here, %s", unknown, advice)
}
