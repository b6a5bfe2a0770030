//go:build unix && medium

package differential

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
)

// commandWords are names that a script can also give to its variables.
var commandWords = strings.Fields("status nodes run depot cluster token scale connect use load wait reset query help n")

// promptInputs returns a few related inputs. Their results do not depend on other probes, whose key is different.
func promptInputs(g generator, kind int, key string) string {
	name, newline := pick(g, commandWords...), pick(g, "\n", "\n", " // it's (\n", " ")
	literal := pick(g, `"echo"`, `"Log"`, `"*entries"`, `"a // b"`, "7", "-1", "true", `L{1, "echo"}`, `"echo" + "es"`)
	switch kind {
	case 0, 5:
		operator := pick(g, "=", "+=", "|=", "&=", "^=", "<<=", ">>=", "&^=", "|", "&", "^", ">>", "-", "*", "==")
		operand := pick(g, "max(2,"+newline+"4)", newline+"3", "len(`a\n'`)")
		return fmt.Sprintf("%s := 21\n%[1]s %s%s%s\n%[1]s", name, operator, pick(g, " ", " ", ""), operand)
	case 1:
		return fmt.Sprintf("%s := true\n%[1]s %s Equal(1,%s2)", name, pick(g, "&&", "||", "!="), newline)
	case 2:
		return "query " + pick(g, "", "", "", "echo ", `"echo" `, `"echo", `) + pick(g, literal, `"echo"`)
	case 3:
		return fmt.Sprintf("append %sM{\"key\": %q,%s\"value\": %s}\nselect $$latest Key(%[2]q)",
			pick(g, "", "*entries ", `"*entries", `), key, newline, literal)
	}
	declaration := pick(g, "%s := %s", "var %s any = %s", `%s, err := c.Query("Log", "echo").Invoke(ctx, %s)`)
	return fmt.Sprintf(declaration+"\n%[1]s\nfmt.Sprint(%[1]s)", pick(g, "c", "c", "ctx", name), literal)
}

// promptProbes generates scripts that are piped to the REPL, on a cluster or in a simulation.
func promptProbes(g generator, n int) family {
	const kinds = 6
	probes := map[string]string{}
	for i := range n {
		id := fmt.Sprint("prompt", i)
		script := pick(g, "", "", "// a comment\n\n") + promptInputs(g, i%kinds, id) + pick(g, "\n", "")
		probes[id] = pick(g, "repl", "repl", "repl", "repl log", "repl log", "repl --live log") + "\n" +
			strings.ReplaceAll(script, "\n", pick(g, "\n", "\n", "\r\n"))
	}
	return family{"prompts", probes, func(t *testing.T, v *version) results {
		node, all := startNode(t, v), results{}
		defer node.stop()
		mustRun(t, node.cli("deploy", "--action", "launch", "--source", "log", "--tasks", "2"))
		for id, probe := range probes {
			args, script, _ := strings.Cut(probe, "\n")
			cmd := node.cli(strings.Fields(args)...)
			cmd.Stdin = strings.NewReader(script)
			if stdout, _, err := output(cmd); err != nil {
				all[id] = result{Err: err.Error()}
			} else {
				all.set(id, "output", stdout)
			}
		}
		return all
	}}
}

// clientVariableProbes returns scripts that replace the REPL's variable c, and then append with another client.
func clientVariableProbes() family {
	scripts := map[string]string{}
	for i, input := range []string{
		"", "c = c", "c = NewCluster()", "c = nil", "c.Close()\nc = nil", "var none *Cluster\nc = none",
	} {
		module := fmt.Sprint("Variable", i)
		scripts[module] = deployScript(module, `setup.DeclareDepot("*in", Random)`, launchCommand) +
			fmt.Sprintf(`ramaworkshop repl --cluster $RAMAWORKSHOP_CLUSTER <<END
%s
db, err := OpenCluster(ctx, "$RAMAWORKSHOP_CLUSTER")
db.Depot(%[2]q, "*in").Append(ctx, "kept")
END
copies=$(ramaworkshop export %[2]s '*in' | grep -c kept)
echo value copies $copies
`, input, module)
	}
	return scriptFamily("client-variable", scripts, (*exec.Cmd).CombinedOutput)
}
