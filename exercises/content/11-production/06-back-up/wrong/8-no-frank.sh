# finding: no-frank
ramaworkshop backup TodoAppModule --to backups
ramaworkshop destroy TodoAppModule
ramaworkshop restore TodoAppModule --from backups
