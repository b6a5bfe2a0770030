# finding: not-restored
ramaworkshop backup TodoAppModule --to backups
