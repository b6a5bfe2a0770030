ramaworkshop cluster up
ramaworkshop run 11-production/kill-the-leader | {
  read -r line # the load has started
  # Find the node that leads worker 0, and partition it.
  node=$(ramaworkshop status TodoAppModule | awk '$1=="0" {print $2; exit}')
  ramaworkshop cluster partition "$node"
  cat
}
