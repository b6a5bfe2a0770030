# finding: partitioned-without-load
# The failover of the previous exercise must not count.
ramaworkshop cluster partition node3
