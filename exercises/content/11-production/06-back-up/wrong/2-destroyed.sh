# finding: destroyed
ramaworkshop destroy TodoAppModule
