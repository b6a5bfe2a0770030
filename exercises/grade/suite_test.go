package grade_test

import "github.com/ramaworkshop/ramaworkshop/internal/suite"

func init() { suite.Configure(2) }
