# finding: no-frank
ramaworkshop destroy TodoAppModule
ramaworkshop restore TodoAppModule --from backups
ramaworkshop select TodoAppModule '$$profiles' \
  'Key("frank", "createdAtMillis")' > frank.txt
