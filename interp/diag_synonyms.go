package interp

import (
	"fmt"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

const opsPath = DSL + "/ops"

// synonyms maps names that are common in other languages and libraries to their DSL equivalents, such as Add to Plus.
// The outer key is the package or type in which the name was looked up.
var synonyms = map[string]map[string]string{
	opsPath: {
		"Add": "Plus", "Append": "Conj", "Average": "Avg", "Concatenate": "Str", "Debug": "Println",
		"Decrement": "Dec", "Delete": "Dissoc", "Divide": "Div", "Equal": "Eq", "Equals": "Eq", "Format": "Str",
		"Greater": "Gt", "GreaterThan": "Gt", "Has": "Contains", "HasKey": "Contains", "HasPrefix": "StartsWith",
		"HasSuffix": "EndsWith", "Increment": "Inc", "Keys": "MapKeys", "Len": "Count", "Length": "Count",
		"Less": "Lt", "LessThan": "Lt", "Log": "Println", "Mean": "Avg", "Modulo": "Mod", "Mul": "Times",
		"Multiply": "Times", "Ne": "NotEq", "Neq": "NotEq", "NotEqual": "NotEq", "Now": "NowMillis",
		"ParseFloat": "ParseDouble", "ParseInt": "ParseLong", "Power": "Pow", "Printf": "Println", "Push": "Conj",
		"Put": "Assoc", "Remainder": "Rem", "Remove": "Dissoc", "Size": "Count", "Sprint": "Str", "Sprintf": "Str",
		"Sub": "Minus", "Substr": "Slice", "Substring": "Slice", "Subtract": "Minus", "ToString": "Str",
		"UUID": "NewUUID", "Values": "MapVals",
	},
	DSL: {
		"Any": "Object", "Boolean": "Bool", "Else": "If(...).Else", "Float": "Double", "Float64": "Double", "For": "Loop",
		"ForEach": "Loop", "Int": "Long", "Int64": "Long", "Integer": "Long", "Number": "Long",
		"Partition": "HashPartition", "Text": "String", "Transform": "LocalTransform", "Uuid": "UUID", "While": "Loop",
		"Return":     "Emit, or AckReturn in a stream topology",
		"Subindexed": "the schema's method, as in SetSchema(String).Subindexed()",
	},
	DSL + ".Cluster": {
		"Append": `Depot("Module", "*depot").Append`, "Deploy": "Launch", "Run": "Launch",
		"Select": `PState("Module", "$$pstate").Select`, "SelectOne": `PState("Module", "$$pstate").SelectOne`,
		"Start": "Launch", "Invoke": `Query("Module", "query").Invoke`,
	},
	DSL + ".Depot":  {"Add": "Append", "Put": "Append", "Send": "Append", "Write": "Append"},
	DSL + ".PState": {"Find": "SelectOne", "Get": "SelectOne", "Query": "Select"},
}

// usualIn returns the DSL's equivalent of name, such as "Plus" for "Add", or "" if there is none. path is the package
// or type to search.
func usualIn(path, name string) string {
	if like := synonyms[path][name]; like != "" {
		return like
	}
	for other, like := range synonyms[path] {
		if strings.EqualFold(other, name) {
			return like
		}
	}
	return ""
}

// exports reports whether the package with the given import path is available and exports name.
func exports(path, name string) bool {
	p, err := symbols.Types.Import(path)
	return err == nil && token.IsExported(name) && p.Scope().Lookup(name) != nil
}

// declaredBelow returns an error message if a local name is used at pos but declared further down. Otherwise it returns
// "".
func (c *checker) declaredBelow(name string, pos token.Pos) string {
	if c.pkg == nil {
		return ""
	}
	for s := c.pkg.Scope().Innermost(pos); s != nil && s != c.pkg.Scope(); s = s.Parent() {
		if o := s.Lookup(name); o != nil && o.Pos() > pos {
			return fmt.Sprintf("%s is used before its declaration on line %d; move the declaration above this line",
				name, c.fset.Position(o.Pos()).Line)
		}
	}
	return ""
}

// declarers are the DSL types whose methods declare the parts of a module. They are easily
// confused, as in setup.DeclarePState.
var declarers = []string{"Setup", "Topologies", "StreamTopology", "MicrobatchTopology"}

// declarersWith returns the declarers that have a method, if the receiver is a declarer too.
func declarersWith(receiver types.Type, method string) (owners []string) {
	dsl, err := symbols.Types.Import(DSL)
	isReceiver := func(name string) bool { return isDSL(receiver, name) }
	if err != nil || !slices.ContainsFunc(declarers, isReceiver) {
		return nil
	}
	for _, name := range declarers {
		t := dsl.Scope().Lookup(name).Type()
		if o, _, _ := types.LookupFieldOrMethod(t, true, nil, method); o != nil {
			owners = append(owners, "*"+name)
		}
	}
	return owners
}
