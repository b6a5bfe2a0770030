# finding: app-gone
ramaworkshop destroy TodoAppModule
