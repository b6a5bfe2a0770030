# finding: nothing-killed
sed 's/seconds = 30/seconds = 1/' 11-production/kill-the-leader/main.go > short.go
ramaworkshop run short.go
