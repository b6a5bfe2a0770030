//go:build unix

package main

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestStringsAreQuotedOnlyForPeople(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l, _ := startWebCluster(t)
	l.expect("stored", "append", "Visits <b>", "*visits", `"a  b "`)
	read := []string{"select", "Visits <b>", "$$counts", "--pkey", `"a  b "`, `MapKey("a  b ")`}
	l.expect("a  b \n", read...)
	l.env = append(l.env, clustercmd.TypedVariable+"=true")
	l.expect(`"a  b "`+"\n", read...)
}
