# The README's tour, and the everyday commands on one node.
serve node <<README: # builds on first use>>
run <<README: topics create notes...>> <<README: kcat -P...>>
shows '^two$'
run <<README: kafka-topics.sh>>
briefly '^hello$' <<README: kafka-console-consumer.sh>>

run <<topics: topics describe notes>> <<topics: topics config set>> './barnabas consume notes --group readers --max 1'
run <<groups: topics create invoices...>> <<groups: groups list>> <<groups: groups describe>>
shows '^invoices +0 +6 +10 +4 '
briefly '^billing: ' <<groups: groups describe>>' --watch'
run <<groups: --to beginning>> <<groups: --execute>>
shows '^invoices +0 +6 +0 +10 +10$'
run <<topics: topics trim>>
shows '^invoices +0 +0 +4 +10 +4$'
run <<console: /api/v1/topics -d>>
shows '"topic":"orders".*"partitions":1,"replicas":1,"warnings":\[\]'
./barnabas produce orders --format json <<END
{"timestamp":$((EPOCHSECONDS - 3600))000,"key":"order-1234","value":"{\"customer\":{\"id\":42},\"item\":\"tea\"}","headers":[{"name":"source","value":"web"}]}
END
run <<console: records/search>>
shows tea
run <<records: topics create purchases...>> <<records: --key order-1234>>
shows tea
run <<records: --field>>
shows coffee
run <<records: --committed...>>
shows '^Wrote 2 records'

run <<queues: topics create jobs...>> <<queues: groups config set...>> <<queues: --share --max 1...>>
shows '^resize 2.png$'
run <<queues: groups describe>>
shows '^jobs +0 +0 +0 +1 +1 '
run <<dead-letters: --headers>>
shows 'cause=rejected'
run <<dead-letters: groups redrive workers...>> <<transactions: transactions list>> <<streams: groups config set>> <<logs-and-jmx: client-metrics>>
run <<monitoring: 9404/metrics>> <<monitoring: 9404/in-sync>>
shows 'has caught up'
run <<install: cluster config set>> <<background-tasks: cluster tasks>> <<upgrade: features upgrade>>

# This node has no hanging transaction, and its level cannot be lowered.
exits 1 <<transactions: --hanging>>
shows '^No transaction holds up notes:0'
exits 1 <<upgrade-notes: features downgrade>>
stop node

mkdir config
cp ../../../../../packaging/barnabas.properties config
run <<upgrade: config check>>
briefly '^ready ' <<install: ./barnabas start>> <<install: --config config/>> <<install: advertised.listeners>> \
  <<heap: -Xmx4g>> <<logs-and-jmx: jmxremote>> <<symptoms: =debug>>

launch dev <<testing: dev --nodes 1>>
prints '"bootstrapServers":"127.0.0.1:9092","console":"http://127.0.0.1:9095/"'
run <<testing: nodes/1/kill>>
await eval '! curl --silent http://127.0.0.1:9094/live'
stop dev
