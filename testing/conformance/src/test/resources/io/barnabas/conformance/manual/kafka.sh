# A mirror of Apache Kafka, and then the takeover of its disk.
cat >server.properties <<END
node.id=1
process.roles=broker,controller
listeners=PLAINTEXT://kafka1.example.org:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
controller.quorum.voters=1@localhost:9093
log.dirs=$work/kafka
END
echo security.protocol=PLAINTEXT >kafka.properties
kafka-storage.sh format --cluster-id takeover0cluster0id0Qg --config server.properties
launch kafka 'kafka-server-start.sh server.properties'
prints 'Kafka Server started'
./barnabas topics create orders
echo one | ./barnabas produce orders
run <<kafka: config check>> <<takeover: takeover check>>

export BARNABAS_BOOTSTRAP=127.0.0.1:19092
serve node './barnabas start -o listeners=PLAINTEXT://127.0.0.1:19092'
run <<mirroring: mirror check>> <<mirroring: mirror create>>
briefly 'Lag: 0' <<mirroring: --watch>>
run <<mirroring: mirror verify>> <<mirroring: promote old>> <<mirroring: promote old --execute>>
run <<mirroring: mirror delete>> './barnabas topics delete orders' <<mirror-failover: mirror create>>
await eval './barnabas consume orders | grep one'
run <<mirror-failover: mirror status>>
stop kafka
run <<mirror-failover: old --force>> <<mirror-failover: --force --execute>>
stop node
unset BARNABAS_BOOTSTRAP

serve node <<takeover: start --take-over>>
stop node
exits 1 <<takeover-finish: undo server.properties>>
shows 'add --accept-loss'
run <<takeover-finish: --accept-loss>> './barnabas takeover plan server.properties' <<takeover: takeover apply>>
serve node <<takeover: ./barnabas start server.properties>>
run <<takeover-finish: finish server.properties>> <<takeover-finish: finish server.properties --execute>> './barnabas consume orders'
shows '^one$'
stop node
