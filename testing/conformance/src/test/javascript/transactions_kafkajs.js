// Does with kafkajs what the Java program TransactionalWriter does, and prints the same kind of
// lines: interleaved transactions, fencing, a time-out, and two consumers of committed records.
// Arguments: servers, topic, group.
//
// Transactions abort here in the order in which they began. Otherwise kafkajs 2.2.4 hands out
// aborted records, also with Apache Kafka: it takes a fetch's aborted transactions to be sorted by
// their first offsets.

const { Kafka, logLevel } = require("kafkajs");

const ROUNDS = 10;
const SHORT_TIMEOUT_MS = 3_000;
const LONG_TIMEOUT_MS = 300_000;

const [servers, topic, group] = process.argv.slice(2);
const kafka = new Kafka({
  brokers: servers.split(","),
  logLevel: logLevel.NOTHING,
  connectionTimeout: 60_000,
});

async function connect(name, transactionTimeout) {
  const producer = kafka.producer({
    transactionalId: `${topic}-${name}`,
    transactionTimeout,
    idempotent: true,
    maxInFlightRequests: 1,
  });
  await producer.connect();
  return producer;
}

function write(transaction, value, partitions = [0, 1]) {
  const messages = partitions.map((partition) => ({ partition, value }));
  return transaction.send({ topic, messages });
}

async function begin(producer, value) {
  const transaction = await producer.transaction();
  await write(transaction, value);
  return transaction;
}

async function interleave(first, second) {
  for (let i = 0; i < ROUNDS; i++) {
    const ofFirst = await begin(first, `a${i}`);
    const ofSecond = await begin(second, `b${i}`);
    await write(ofFirst, `c${i}`);
    const partitions = [{ partition: 0, offset: String(i + 1) }];
    await ofFirst.sendOffsets({ consumerGroupId: group, topics: [{ topic, partitions }] });
    await (i % 2 === 0 ? ofFirst.commit() : ofFirst.abort());
    await (i % 3 === 0 ? ofSecond.commit() : ofSecond.abort());
  }
}

// A new producer takes over a transactional id and commits a value.
async function replace(name, value) {
  const producer = await connect(name, LONG_TIMEOUT_MS);
  await (await begin(producer, value)).commit();
  await producer.disconnect();
}

// A new consumer reads partition 0 from its group's offset, and commits how far it has read.
async function readUpTo(last) {
  const groupId = `${topic}-readers`;
  const consumer = kafka.consumer({ groupId, readUncommitted: false, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const lastOffset = await new Promise((resolve, reject) => {
    let isDone = false;
    const eachMessage = async ({ partition, message }) => {
      if (partition === 0 && !isDone) {
        console.log(`> read ${message.value}`);
        isDone = String(message.value) === last;
        if (isDone) {
          resolve(Number(message.offset));
        }
      }
    };
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
    consumer.run({ autoCommit: false, eachMessage }).catch(reject);
  });
  await consumer.commitOffsets([{ topic, partition: 0, offset: String(lastOffset + 1) }]);
  await consumer.disconnect();
}

// Prints "done", or the error that the broker has answered. Any other failure ends the program.
async function report(what, step) {
  const outcome = await step.then(
    () => "done",
    (failure) => (failure.name === "KafkaJSProtocolError" ? failure.type : Promise.reject(failure)),
  );
  console.log(`> ${what}: ${outcome}`);
}

async function main() {
  const slow = await connect("slow", SHORT_TIMEOUT_MS);
  const first = await connect("first", LONG_TIMEOUT_MS);
  const second = await connect("second", LONG_TIMEOUT_MS);
  await interleave(first, second);
  const fenced = await begin(first, "fenced");
  await replace("first", "successor");
  await report("commit after fencing", fenced.commit());
  const late = await begin(slow, "late");
  await (await begin(second, "last")).commit();
  await readUpTo("b3");
  // This record is behind the slow producer's, so it comes only after the time-out.
  await readUpTo("last");
  await report("write after time-out", write(late, "later", [0]));
  await report("abort after time-out", late.abort());
  await Promise.all([slow, first, second].map((producer) => producer.disconnect()));
  await replace("slow", "anew");
}

main().catch((failure) => {
  console.error(failure);
  process.exit(1);
});
