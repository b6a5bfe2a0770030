# finding: edit-is-a-map
ramaworkshop append TodoAppModule '*userDepot' '{"username":"alice","field":"location","value":"Oslo"}'
