//go:build medium

package lifecycle

import "github.com/ramaworkshop/ramaworkshop/internal/suite"

func init() { suite.Configure(2) }
