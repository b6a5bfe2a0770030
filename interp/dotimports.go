package interp

import (
	"fmt"
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strconv"
)

// dotImportClash matches the type checker's error for a package-level declaration whose name also comes from a dot
// import in any file of the package. The groups are the name, and the imported package's name and path.
var dotImportClash = regexp.MustCompile(`^(\w+) already declared through dot-import of package (\w+) \("(.+)"\)$`)

// reportDotImportClashes reports each declaration that clashes with a dot import, and returns whether it found any.
// Other type errors are then misleading, because each use of such a name refers to the imported declaration.
func (c *checker) reportDotImportClashes() (found bool) {
	for _, e := range c.raw {
		if m := dotImportClash.FindStringSubmatch(e.Msg); m != nil {
			c.reportDotImportClash(e, m[1], m[2], m[3])
			found = true
		}
	}
	return found
}

func (c *checker) reportDotImportClash(e types.Error, name, pkg, path string) {
	owner := "package " + pkg
	if path == DSL {
		owner = "the DSL"
	}
	imports := c.dotImportsOf(path)
	// The user cannot remove the dot from a grader, or from the files that a session generates.
	canDropDot := c.session == nil &&
		!slices.ContainsFunc(imports, func(s *ast.ImportSpec) bool { return !c.isOwn(s.Pos()) })
	if !c.isOwn(e.Pos) {
		clash := fmt.Sprintf("the exercise's grader declares %s, and so does %s", name, owner)
		if canDropDot {
			c.add(imports[0].Pos(), Type, clash+"; import package "+pkg+" without the dot")
		} else {
			c.add(e.Pos, Type, clash+"; ask the course's author to rename the grader's")
		}
		return
	}
	msg := alreadyDeclared(name, owner)
	if canDropDot {
		msg += fmt.Sprintf(", or import package %s without the dot in every file", pkg)
	}
	_, isType := c.pkg.Scope().Lookup(name).(*types.TypeName)
	mayBeStored := isType && c.session == nil && len(c.opts.Required) == 0
	if mayBeStored {
		msg += ". If a module has stored records of this type, renaming it needs a migration; see " +
			"docs/modules/updates.md"
	}
	c.add(e.Pos, Type, msg)
}

// dotImportsOf returns the dot imports of a package in all files.
func (c *checker) dotImportsOf(path string) (imports []*ast.ImportSpec) {
	for _, f := range c.parsed {
		for _, s := range f.Imports {
			imported, _ := strconv.Unquote(s.Path.Value) // the parser has checked it
			if imported == path && s.Name != nil && s.Name.Name == "." {
				imports = append(imports, s)
			}
		}
	}
	return imports
}

// alreadyDeclared returns the message for a name that owner, such as "the DSL", also declares.
func alreadyDeclared(name, owner string) string {
	suggestion := "My" + name
	if slices.Contains([]string{"List", "Map", "Set", "Record", "Key", "Filter"}, name) {
		suggestion = "Task" + name
	}
	return fmt.Sprintf("%s is already declared by %s; rename yours, for example to %s", name, owner, suggestion)
}
