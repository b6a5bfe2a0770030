ramaworkshop append TodoAppModule '*userDepot' \
'CreateUser{RegistrationID: NewUUID(), Username: "alice", Name: "Alice"}'
ramaworkshop append TodoAppModule '*userDepot' \
  'EditProfileField{Username: "alice", Field: "location", Value: "Oslo"}'
ramaworkshop select TodoAppModule '$$profiles' \
  'Key("alice"), Submap("name", "location")'
