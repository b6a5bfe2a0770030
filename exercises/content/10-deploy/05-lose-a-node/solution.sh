# This shows which nodes run the workers. In this example, one of them is node2.
ramaworkshop status TodoAppModule
ramaworkshop cluster kill node2
ramaworkshop append TodoAppModule '*userDepot' \
  'CreateUser{NewUUID(), "bob", "Bob"}' &
ramaworkshop append TodoAppModule '*userDepot' \
  'CreateUser{NewUUID(), "carol", "Carol"}' &
sleep 3 # one append returns, and the other waits
ramaworkshop cluster start node2
wait
