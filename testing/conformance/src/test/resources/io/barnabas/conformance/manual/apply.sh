# A file that declares topics, a user and a schema, on one node and at startup.
fenced() {
  sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/p" ../../../../../docs/operating/apply.md | grep -v '^```'
}
fenced yaml >shop.yaml
fenced json >order.avsc

serve node <<apply: ./barnabas start>>
run <<apply: export SHOP_PASSWORD>>
exits 3 <<apply: shop.yaml --dry-run>>
shows '^Create the topic shop.orders$'
run <<apply: | tail -n 1...>>
shows '^The cluster matches the file.$'
run <<apply: topics create shop.rogue>>
exits 3 <<apply: shop.yaml --dry-run>>
shows '^Drift: The topic shop.rogue is not in the file.$'
run <<apply: --prune --allow-data-loss>> <<apply: --owns shop.>>
shows '^The cluster matches the file.$'
run <<apply: mkdir teams>> <<apply: >teams/europe.yaml>>
exits 1 <<apply: apply teams>>
shows '^teams/shop.yaml:1: owns: teams/europe.yaml:1 owns '
run <<apply: --replace-password>>
shows '^Replace the password of shop-api$'
shows '^Made 1 change. '
run <<apply: sed -i>>
exits 1 <<apply: ./barnabas apply shop.yaml>>
shows 'Data loss: Records older than 7 d'
run <<apply: >cleanup.yaml...>>
shows '^Delete the topic shop.prices$'
run <<apply: export --prefix...>> <<apply: >fewer.yaml>>
exits 1 <<apply: apply fewer.yaml>>
shows '^fewer.yaml:1: topics > shop.orders > partitions: '
stop node

serve node './barnabas start -o log.dirs=started -o schema.registry.listener=http://127.0.0.1:8081 --apply shop.yaml --create-topics a:2:1'
run './barnabas apply shop.yaml --dry-run' './barnabas topics describe a'
stop node
serve dev './barnabas dev --nodes 1 --schema-registry --apply shop.yaml'
run './barnabas apply shop.yaml --dry-run'
stop dev
exits 1 './barnabas dev --nodes 1 --dir refused --apply shop.yaml'
shows 'schemas: This cluster has no schema registry'
