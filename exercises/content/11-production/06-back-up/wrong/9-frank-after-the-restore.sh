# finding: frank-at-another-time
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "frank", "Frank"}'
ramaworkshop select TodoAppModule '$$profiles' \
  'Key("frank", "createdAtMillis")' > frank.txt
