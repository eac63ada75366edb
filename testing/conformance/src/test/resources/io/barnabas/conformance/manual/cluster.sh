# The lesson on replication, and then the operations of a cluster.
briefly 'All nodes are ready' <<cluster: # deletes its data...>>

serve dev <<replication: dev --nodes 3>>
eval "$(sed -En 's/^Node ([1-3]) is ready.* process ([0-9]+),.*/NODE\1=\2/p' "$last")"
run <<replication: export BARNABAS_BOOTSTRAP>> <<replication: topics create payments...>>
shows '^ +0 +1 +1,2,3 +1,2,3 +0 +3$'
run <<replication: kill -9 $NODE3...>>
shows 'offsets 3 to 3'
exits 3 <<symptoms: explain partition>>
shows 'node 3 is not in the ISR'
exits 3 <<README: explain partition>>
shows 'is under-replicated'
run <<replication: min.insync.replicas=3...>> './barnabas consume payments | tail -n 1'
shows '^four$'
run <<replication: node-3.properties>>
prints '^ready '
run <<replication: min.insync.replicas=2>>
await ./barnabas cluster status

run <<replication: set replica.stream.mode=never>>
mkfifo keyboard
launch producer <<replication: ./barnabas produce payments --acks leader>>' <keyboard'
producer=$last
exec 3>keyboard
echo six >&3
await eval './barnabas consume payments | grep six'
run <<replication: kill -STOP>>
sleep 1 # The page says so.
printf 'lost 1\nlost 2\n' >&3
exec 3>&-
await grep -q '^Wrote 3 records' "$producer"
run <<replication: kill -9 $NODE1>> <<replication: echo seven...>> <<replication: events --topic>>
shows 'Elected new leader 2 \(was 1\)'
run <<replication: node-1.properties>>
prints 'Truncated payments-0 to offset 6: 2 records'
await ./barnabas cluster status
run <<cluster: set replica.stream.mode=never...>>
run <<symptoms: events --only>>
shows 'Broker 1 is (un)?fenced'

run <<upgrade: ready-to-stop>>
run <<cluster: cluster status>> <<balancer: maintenance 2 on>> <<balancer: maintenance 2 off>>
serve broker "./barnabas start -o node.id=4 -o process.roles=broker -o $(grep voters demo/node-1.properties)"
run <<balancer: balance --execute>>
launch removal <<membership: remove-broker>>
prints '[Ss]top'
stop broker
run "wait ${pids[removal]}"
