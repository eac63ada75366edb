// Confluent's serializers. Reads all records. After each of Python's, it adds a field to that schema, and writes one.
const { create, createFileRegistry, createMutableRegistry, fromBinary } = require('@bufbuild/protobuf');
const wkt = require('@bufbuild/protobuf/wkt');
const serde = require('@confluentinc/schemaregistry');
const { Kafka, logLevel } = require('kafkajs');

const [bootstrap, url] = process.argv.slice(2);
const registry = new serde.SchemaRegistryClient({ baseURLs: [url] });
const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.ERROR });
const { VALUE } = serde.SerdeType;
const ORDER = { by: 'javascript', address: { city: 'Kyoto' }, note: 'new' };

async function evolve(topic, Serializer, change, order) {
  const { schemaType, references, schema } = await registry.getLatestSchemaMetadata(`${topic}-value`);
  const changed = JSON.parse(schema);
  change(changed);
  await registry.register(`${topic}-value`, { schemaType, references, schema: JSON.stringify(changed) });
  registry.clearLatestCaches();
  return new Serializer(registry, VALUE, { useLatestVersion: true, validate: true }).serialize(topic, order);
}

async function descriptor(subject, name) {
  const { schema } = await registry.getLatestSchemaMetadata(subject, 'serialized');
  return { ...fromBinary(wkt.FileDescriptorProtoSchema, Buffer.from(schema, 'base64')), name };
}

async function evolveProtobuf() {
  const order = await descriptor('protobuf-value', 'order.proto');
  const note = { name: 'note', number: 4, type: wkt.FieldDescriptorProto_Type.STRING, label: wkt.FieldDescriptorProto_Label.OPTIONAL };
  order.messageType[1].field.push(create(wkt.FieldDescriptorProtoSchema, note));
  const file = [wkt.file_google_protobuf_timestamp.proto, await descriptor('address.proto', 'address.proto'), order];
  const types = createMutableRegistry(createFileRegistry(create(wkt.FileDescriptorSetSchema, { file })));
  const serializer = new serde.ProtobufSerializer(registry, VALUE, { registry: types, autoRegisterSchemas: true });
  return serializer.serialize('protobuf', create(types.getMessage('shop.Order'), ORDER));
}

const addToAvro = (schema) => schema.fields.push({ name: 'note', type: 'string', default: '' });
const addToJson = (schema) => (schema.properties.note = { type: 'string' });
const formats = {
  avro: [serde.AvroDeserializer, () => evolve('avro', serde.AvroSerializer, addToAvro, { ...ORDER, count: 3 })],
  json: [serde.JsonDeserializer, () => evolve('json', serde.JsonSerializer, addToJson, ORDER)],
  protobuf: [serde.ProtobufDeserializer, evolveProtobuf],
};

function fail(error) {
  console.error(error);
  process.exit(1);
}

async function main() {
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: 'javascript', maxWaitTimeInMs: 200 });
  await producer.connect();
  await consumer.subscribe({ topics: Object.keys(formats), fromBeginning: true });
  let left = 9;
  async function read({ topic, message }) {
    const [Deserializer, write] = formats[topic];
    const order = await new Deserializer(registry, VALUE, {}).deserialize(topic, message.value, message.headers);
    console.log('read', topic, order.by, order.address.city);
    if (order.by === 'python') await producer.send({ topic, messages: [{ value: await write() }] });
    if (--left === 0) process.exit(0);
  }
  await consumer.run({ eachMessage: (payload) => read(payload).catch(fail) });
}

main().catch(fail);
