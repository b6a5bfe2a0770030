ramaworkshop cluster up
ramaworkshop run 11-production/kill-the-leader | {
  read -r line # the load has started
  # Find the node that leads worker 1, and kill it.
  node=$(ramaworkshop status TodoAppModule | awk '$1=="1" {print $2; exit}')
  ramaworkshop cluster kill "$node"
  cat
}
