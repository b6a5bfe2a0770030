ramaworkshop deploy --action update --source 10-deploy/first-update
ramaworkshop append TodoAppModule '*userDepot' \
'CreateUser{RegistrationID: NewUUID(), Username: "dave", Name: "Dave"}'
ramaworkshop select TodoAppModule '$$profiles' \
  'Key("dave"), Submap("name", "location")'
