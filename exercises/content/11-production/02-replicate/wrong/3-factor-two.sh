# finding: factor-two
ramaworkshop scale --module TodoAppModule --replication-factor 2
