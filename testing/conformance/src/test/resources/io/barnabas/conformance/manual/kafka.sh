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
run <<kafka: mirror check>> <<kafka: mirror create>>
briefly 'Lag: 0' <<kafka: --watch>>
run <<kafka: mirror verify>> <<kafka: promote old>> <<kafka: promote old --execute>>
run './barnabas mirror delete old' './barnabas topics delete orders' <<mirroring: mirror create>>
await eval './barnabas consume orders | grep one'
run <<mirroring: mirror status>>
stop node
stop kafka
unset BARNABAS_BOOTSTRAP

serve node <<takeover: start --take-over>>
stop node
exits 1 <<takeover: takeover undo>>
shows 'add --accept-loss'
run <<takeover: takeover undo>>' --accept-loss' './barnabas takeover plan server.properties' <<takeover: takeover apply>>
serve node <<takeover: ./barnabas start server.properties>>
run <<takeover: finish server.properties>> <<takeover: finish server.properties --execute>> './barnabas consume orders'
shows '^one$'
stop node
