# Several disks, the schema registry and tiered storage.
printf '%s\n' <<files: log.dirs=/disk1/barnabas,...>> <<schemas: schema.registry.listener=>> | sed "s:/disk:$work/disk:g" >node.properties
mkdir store
store="-o remote.log.storage.system.enable=true -o remote.storage.directory=$work/store -o remote.storage.backup.interval.ms=500"
serve node "./barnabas start node.properties $store"

./barnabas topics create big orders --partitions 2
run <<files: cordoned.log.dirs...>> <<full-disk: cluster disks>> <<full-disk: topics trim>>

run <<schemas: orders-value/versions>>
shows '"id":1'
run <<schemas: defaultMetadata>> <<schemas: 8081/unsupported>>
shows '"count":0'
curl --silent -X DELETE localhost:8081/subjects/orders-value
order='{"type":"record","name":"Order","fields":[{"name":"id","type":"long"},{"name":"placed","type":{"type":"long","logicalType":"timestamp-millis"}}%s]}'
printf "$order" '' >first.avsc
printf "$order" ',{"name":"note","type":["null","string"],"default":null}' >order.avsc
echo 'syntax = "proto3"; message Money { int64 cents = 1; }' >money.proto
echo 'syntax = "proto3"; import "money.proto"; message Payment { Money amount = 1; }' >payment.proto
./barnabas schemas register orders-value first.avsc
./barnabas schemas register money money.proto
run <<schemas: schemas check...>> <<schemas: value.schema.validation>> <<schemas: --encode>> <<schemas: --decode>>
shows '"placed":"2026-11-21T13:00:00Z"'
run <<schemas: READWRITE>>
shows '"mode":"READWRITE"'
run <<schemas: protection.enable...>>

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
