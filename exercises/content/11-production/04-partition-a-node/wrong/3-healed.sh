# finding: nothing-partitioned
ramaworkshop cluster heal node3
