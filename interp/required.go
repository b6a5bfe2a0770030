package interp

import (
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

var otherPackage = regexp.MustCompile(`^package (\w+); expected package (\w+)$`)

var noMember = regexp.MustCompile(`^(.+)\.(\w+) undefined \(type (.+?) has no field or method \w+`)

// required tells of an error in a file that uses the program: what the program lacks, or what
// in it is not as it should be.
func (c *checker) required(e types.Error) {
	if name, ok := strings.CutPrefix(e.Msg, "undefined: "); ok {
		c.missing("your file must define " + name)
		return
	}
	if name, ok := strings.CutSuffix(e.Msg, " redeclared in this block"); ok {
		if o := c.pkg.Scope().Lookup(name); o != nil && c.isOwn(o.Pos()) {
			c.add(o.Pos(), Type, "the exercise's grader also declares "+name+"; rename yours")
			return
		}
	}
	if m := otherPackage.FindStringSubmatch(e.Msg); m != nil {
		for _, f := range c.parsed {
			if c.isOwn(f.Package) && f.Name.Name == m[2] {
				c.add(f.Name.Pos(), Type, "expected package "+m[1]+", as in the exercise's other files, but found package "+m[2])
			}
		}
		return
	}
	declarations := c.declarationsAt(e.Pos)
	if len(declarations) == 0 {
		c.missing("your file" + mismatch + e.Msg)
		return
	}
	first := declarations[0]
	subject, detail, kind := lists.Join(declarations, " or ", types.Object.Name)+mismatch, e.Msg, Type
	_, isType := first.(*types.TypeName)
	if m := noMember.FindStringSubmatch(e.Msg); m != nil && isType {
		subject, detail, kind = first.Name()+" must have a field or method "+m[2], "", Missing
	}
	// A grader can use one declaration a hundred times.
	at := c.fset.Position(first.Pos()).String()
	isRepeated := func(p Problem) bool { return p.At() == at && strings.HasPrefix(p.Message, subject) }
	if !slices.ContainsFunc(c.problems, isRepeated) {
		c.add(first.Pos(), kind, subject+detail)
	}
}

const mismatch = " does not match what the exercise expects: "

func (c *checker) missing(msg string) {
	p := Problem{File: c.ownFile(), Line: 1, Col: 1, Kind: Missing, Message: msg}
	if !slices.Contains(c.problems, p) {
		c.problems = append(c.problems, p)
	}
}

func (c *checker) isOwn(pos token.Pos) bool {
	return pos.IsValid() && !slices.Contains(c.opts.Required, c.fset.Position(pos).Filename)
}
