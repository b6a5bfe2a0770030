# finding: node-partitioned
ramaworkshop status TodoAppModule
