package tpcc

import "github.com/ramaworkshop/ramaworkshop/internal/suite"

func init() { suite.Configure(2) }
