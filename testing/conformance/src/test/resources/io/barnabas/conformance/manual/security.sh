# "A cluster in ten minutes", and the later commands for that cluster.
run <<security: mkdir secure...>> <<security: openssl rand...>>
printf '%s\n' <<security: map=CLIENTS:SASL_SSL,CONTROLLER:SSL...>> >cluster.properties
for start in <<security: node.id=1...>>; do
  launch node "$start"
  outputs+=("$last")
done
for last in "${outputs[@]}"; do
  prints '^ready '
done
run <<security: cat > admin.properties...>> <<security: cluster status>> <<security: topics create orders...>>
run <<security: sed 's/username>> <<security: chmod 600 alice>> <<security: echo hello>>
exits 1 <<security: topics delete orders>>
await grep -q 'User:alice .* may not DELETE' "${outputs[@]}"

export BARNABAS_CLIENT_CONFIG=admin.properties
run <<acls: --topic shop. --prefix...>> <<acls: --user billing>>
run <<acls: --user alice>> <<acls: mirror-source...>> <<acls: mirror-target...>> <<delegation-tokens: --token-owner>>
run <<quotas: quotas set --user>> <<quotas: quotas set --ip>>

printf '%s\n' <<security: bootstrap.servers=localhost...>> >kcat.properties
run './barnabas consume orders --client-config kcat.properties'
shows '^hello$'
