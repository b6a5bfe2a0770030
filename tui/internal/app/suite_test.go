package app

import "github.com/ramaworkshop/ramaworkshop/internal/suite"

func init() { suite.Configure(2) }
