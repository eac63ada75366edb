# A consumer that lags, a corrupt replica, a lost disk, a restore and lost controllers.

# corrupt FILE BYTE
corrupt() {
  printf XXXX | dd of="$1" bs=1 seek="$2" conv=notrunc status=none
}

serve node './barnabas start'
./barnabas topics create orders --partitions 1
seq -f 'order-%g' 500 | ./barnabas produce orders
./barnabas consume orders --group billing --max 10
run <<consumer-lag: groups describe>>
shows '^orders +0 +10 +500 +490 '
run <<consumer-lag: explain group>>
shows '490 records'
run <<consumer-lag: --from 10>>
shows 'order-11$'
run <<consumer-lag: groups reset>> <<cannot-connect: explain client>>
stop node
run <<files: log offsets>>
corrupt data/orders-0/00000000000000000000.log 100
serve node './barnabas start'
exits 1 './barnabas consume orders'
await eval '[[ $(./barnabas explain topic orders) = *"has lost"* ]]'
exits 3 <<corrupt-replica: explain topic orders>>
shows 'orders-0 has lost acknowledged records'
stop node

for n in 1 2 3; do
  directories=$work/node-$n
  [ $n != 3 ] || directories=$work/disk1/barnabas,$work/disk2/barnabas
  printf '%s\n' "node.id=$n" "listeners=PLAINTEXT://127.0.0.1:2400$n" "http.listener=http://127.0.0.1:2402$n" "log.dirs=$directories" \
    controller.quorum.voters=1@127.0.0.1:24011,2@127.0.0.1:24012,3@127.0.0.1:24013 >n$n.properties
done
export BARNABAS_BOOTSTRAP=127.0.0.1:24001,127.0.0.1:24002,127.0.0.1:24003

# start_nodes ID…: a node becomes ready only together with a majority.
start_nodes() {
  local n outputs=()
  for n; do
    launch "node$n" "./barnabas start --config n$n.properties"
    outputs+=("$last")
  done
  for last in "${outputs[@]}"; do
    prints '^ready '
  done
}

stop_nodes() {
  local n
  for n; do
    stop "node$n"
  done
}

start_nodes 1 2 3
./barnabas topics create payments --partitions 2
seq -f 'payment-%g' 1000 | ./barnabas produce payments --partition 0
stop_nodes 3
corrupt disk1/barnabas/payments-0/00000000000000000000.log 200
exits 1 <<corrupt-replica: log verify>>
shows 'does not match its checksum'
start_nodes 3
prints 'payments-0 is repaired'
await ./barnabas cluster status
run <<corrupt-replica: explain topic payments>>
shows 'No record is lost'

stop_nodes 3
rm -r disk2/barnabas && touch disk2/barnabas
start_nodes 3
run <<lost-disk: cluster disks>>
shows KAFKA_STORAGE_ERROR
exits 3 <<lost-disk: explain cluster>>
shows 'on node 3 has failed'
stop_nodes 3
rm disk2/barnabas && mkdir disk2/barnabas
start_nodes 3
await ./barnabas cluster status
run <<lost-disk: cluster status>>

run <<recovery: balance pause>>
stop_nodes 1 2 3
run <<recovery: barnabas restore>> './barnabas restore node-1' './barnabas restore node-2'
start_nodes 1 2 3
run <<recovery: balance resume>>
await ./barnabas cluster status

stop_nodes 1 2 3
rm -r node-1 node-2
run <<lost-controllers: n3.properties>> <<lost-controllers: --give-up>>
start_nodes 3
start_nodes 1 2
await ./barnabas cluster status
run './barnabas consume payments | tail -n 1'
shows '^payment-1000$'
stop_nodes 1 2 3
