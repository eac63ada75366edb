# Several disks, the schema registry and tiered storage.
printf '%s\n' <<files: log.dirs=/disk1/barnabas,...>> <<schemas: schema.registry.listener=>> | sed "s:/disk:$work/disk:g" >node.properties
mkdir store
store="-o remote.log.storage.system.enable=true -o remote.storage.directory=$work/store -o remote.storage.backup.interval.ms=500"
serve node "./barnabas start node.properties $store"

./barnabas topics create big orders --partitions 2
run <<files: cordoned.log.dirs...>> <<full-disk: cluster disks>> <<full-disk: topics trim>>

run <<schemas: > v1.avsc...>>
shows 'version 1 of orders-value'
run <<schemas: > bad.avsc>>
exits 1 <<schemas: check orders-value bad.avsc>>
shows READER_FIELD_MISSING_DEFAULT_VALUE
run <<schemas: > v2.avsc...>>
shows '"name": "note"'
run <<schemas: notes-value/versions>>
shows '"id":3'
echo 'syntax = "proto3"; message Money { int64 cents = 1; }' >money.proto
echo 'syntax = "proto3"; import "money.proto"; message Payment { Money amount = 1; }' >payment.proto
./barnabas schemas register money money.proto
run <<schemas: --reference>> <<schemas: FULL>>
shows '"compatibility":"FULL"'
run <<schema-records: value.schema.validation>> <<schema-records: --encode...>>
shows '"note":"gift"'
run <<schema-contracts: defaultMetadata>> <<move-schemas: 8081/unsupported>>
shows '"count":0'
run <<move-schemas: READWRITE>>
shows '"mode":"READWRITE"'
run <<schema-registry: protection.enable...>>

run <<tiering: topics create events>>
await grep -rq local.retention.ms store
run <<tiering: topics create trial...>>
await eval './barnabas explain topic trial | grep "offsets 0 to 999 in the store"'
run <<tiering: explain topic trial>>
stop node
serve node "./barnabas start -o log.dirs=empty $store"
run <<tiering-restore: # lists the clusters>> <<tiering-restore: --adopt --execute>> './barnabas topics list'
shows '^events '
run <<tiering-restore: # shows when the other...>> <<tiering-restore: tiering relist>>
stop node
