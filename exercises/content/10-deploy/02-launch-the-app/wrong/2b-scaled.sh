# finding: other-numbers
ramaworkshop scale --module TodoAppModule --threads 3
