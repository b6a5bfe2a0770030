# finding: no-module
ramaworkshop cluster up --nodes 3
