# finding: nothing-partitioned
ramaworkshop cluster up
