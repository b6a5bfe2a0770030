# finding: no-load
ramaworkshop status TodoAppModule
