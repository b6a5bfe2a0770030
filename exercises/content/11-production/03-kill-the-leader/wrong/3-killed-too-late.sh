# finding: no-failover
ramaworkshop cluster kill "$(ramaworkshop status TodoAppModule | awk '$1=="0" {print $2; exit}')"
