# finding: only-followers
sed 's/seconds = 30/seconds = 6/' 11-production/kill-the-leader/main.go > short.go
ramaworkshop run short.go | {
  read -r line # the load has started
  leaders=$(ramaworkshop status TodoAppModule | awk '$1=="0" || $1=="1" {if (!seen[$1]++) print $2}')
  ramaworkshop cluster kill "$(printf 'node1\nnode2\nnode3\n' | grep -vF "$leaders" | head -n 1)"
  cat
}
ramaworkshop cluster up
