# finding: no-alice
ramaworkshop backup TodoAppModule --to empty
ramaworkshop destroy TodoAppModule
ramaworkshop restore TodoAppModule --from empty
