ramaworkshop backup TodoAppModule --to backups
ramaworkshop append TodoAppModule '*userDepot' \
'CreateUser{RegistrationID: NewUUID(), Username: "frank", Name: "Frank"}'
ramaworkshop select TodoAppModule '$$profiles' \
  'Key("frank", "createdAtMillis")' > frank.txt
ramaworkshop destroy TodoAppModule
ramaworkshop restore TodoAppModule --from backups
ramaworkshop select TodoAppModule '$$profiles' 'Key("frank", "name")'
