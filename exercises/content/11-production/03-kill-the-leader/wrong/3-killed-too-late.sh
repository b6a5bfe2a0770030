# finding: no-failover
sed 's/seconds = 30/seconds = 1/' 11-production/kill-the-leader/main.go > short.go
ramaworkshop run short.go
ramaworkshop cluster kill "$(ramaworkshop status TodoAppModule | awk '$1=="0" {print $2; exit}')"
