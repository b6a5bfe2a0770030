for node in node1 node2 node3; do
  ramaworkshop cluster heal $node # fails if the node is not partitioned
done
ramaworkshop cluster up
ramaworkshop cluster kill node3
rm -r .cluster/node3
until ramaworkshop nodes | grep -q 'node3.*failed'; do sleep 1; done
ramaworkshop cluster start node3
ramaworkshop status TodoAppModule
