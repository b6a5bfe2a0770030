# finding: node-down
for node in node1 node2 node3; do ramaworkshop cluster heal $node; done
ramaworkshop cluster up
ramaworkshop cluster kill node3
