import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.RestService;
import org.apache.flink.avro.shaded.org.apache.avro.Schema;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericDatumReader;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericDatumWriter;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericRecord;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericRecordBuilder;
import org.apache.flink.avro.shaded.org.apache.avro.io.DecoderFactory;
import org.apache.flink.avro.shaded.org.apache.avro.io.EncoderFactory;
import org.apache.flink.formats.avro.registry.confluent.ConfluentSchemaRegistryCoder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Confluent's Java client, as Flink uses it. Writes the first Avro record, and reads all three. The
 * jar has no parser and no serializer for the other formats, so these get its REST client and
 * records that are encoded by hand.
 */
class SchemasClient {
  private static final String TOPIC = "avro";
  private static final Schema ORDER =
      new Schema.Parser()
          .parse(
              """
              {"type": "record", "name": "Order", "namespace": "shop", "fields": [
                {"name": "by", "type": "string"},
                {"name": "address", "type": {"type": "record", "name": "Address", "fields": [
                  {"name": "city", "type": "string"}]}}]}
              """);

  /** Adds a field to JavaScript's schema at a place in its text, or breaks it there. */
  private record Change(String topic, String place, String added, String broken, String payload) {}

  private static final Change JSON =
      new Change(
          "json",
          "\"note\":{\"type\":\"string\"}",
          ",\"rush\":{\"type\":\"boolean\"}",
          "\"note\":{\"type\":\"integer\"}",
          "{\"by\":\"java\",\"address\":{\"city\":\"Oslo\"},\"rush\":true}");

  /** Its payload names the file's second message, and then has the fields 1, 2 and 5. */
  private static final Change PROTOBUF =
      new Change(
          "protobuf",
          "string note = 4;",
          " bool rush = 5;",
          "int32 note = 4;",
          "\2\2" + "\12\4java" + "\22\6\12\4Oslo" + "\50\1");

  public static void main(String[] arguments) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", arguments[0]);
    var registry = new CachedSchemaRegistryClient(arguments[1], 10);
    var coder = new ConfluentSchemaRegistryCoder(TOPIC + "-value", registry);
    var bytes = new ByteArraySerializer();
    var raw = new ByteArrayDeserializer();
    try (var producer = new KafkaProducer<>(config, bytes, bytes);
        var consumer = new KafkaConsumer<>(config, raw, raw)) {
      producer.send(new ProducerRecord<>(TOPIC, encode(coder))).get();
      var partition = new TopicPartition(TOPIC, 0);
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      while (consumer.position(partition) < 3) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          print(coder, record.value());
        }
      }
      var rest = new RestService(arguments[1]);
      for (Change change : List.of(JSON, PROTOBUF)) {
        int id = evolve(rest, change, idOfSecondRecord(consumer, change.topic()));
        byte[] payload = change.payload().getBytes(StandardCharsets.UTF_8);
        var value = ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id).put(payload);
        producer.send(new ProducerRecord<>(change.topic(), value.array())).get();
      }
    }
    System.out.println("versions " + registry.getAllVersions(TOPIC + "-value"));
  }

  private static int idOfSecondRecord(KafkaConsumer<byte[], byte[]> consumer, String topic) {
    var partition = new TopicPartition(topic, 0);
    consumer.assign(List.of(partition));
    consumer.seek(partition, 0);
    while (true) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) {
        if (record.offset() == 1) {
          return ByteBuffer.wrap(record.value()).getInt(1);
        }
      }
    }
  }

  /** Returns the ID of the next version, which has the same references. */
  private static int evolve(RestService rest, Change change, int id) throws Exception {
    String subject = change.topic() + "-value";
    var old = rest.getId(id);
    String type = old.getSchemaType();
    var references = old.getReferences();
    String broken = old.getSchemaString().replace(change.place(), change.broken());
    String next = old.getSchemaString().replace(change.place(), change.place() + change.added());
    var problems = rest.testCompatibility(broken, type, references, subject, "latest", true);
    int nextId = rest.registerSchema(next, type, references, subject).getId();
    int version = rest.lookUpSubjectVersion(next, type, references, subject, false).getVersion();
    var used = references.get(0);
    String usedType = rest.getVersion(used.getSubject(), used.getVersion()).getSchemaType();
    System.out.println(
        "evolved %s to version %s with %s of %s"
            .formatted(type, version, used.getName(), usedType));
    System.out.println("refused " + type + " " + problems);
    return nextId;
  }

  private static byte[] encode(ConfluentSchemaRegistryCoder coder) throws Exception {
    var address = new GenericRecordBuilder(ORDER.getField("address").schema()).set("city", "Oslo");
    var order = new GenericRecordBuilder(ORDER).set("by", "java").set("address", address.build());
    var out = new ByteArrayOutputStream();
    coder.writeSchema(ORDER, out);
    new GenericDatumWriter<>(ORDER)
        .write(order.build(), EncoderFactory.get().directBinaryEncoder(out, null));
    return out.toByteArray();
  }

  private static void print(ConfluentSchemaRegistryCoder coder, byte[] value) throws Exception {
    var in = new ByteArrayInputStream(value);
    GenericRecord order =
        new GenericDatumReader<GenericRecord>(coder.readSchema(in), ORDER)
            .read(null, DecoderFactory.get().binaryDecoder(in, null));
    Object city = ((GenericRecord) order.get("address")).get("city");
    System.out.println("read " + TOPIC + " " + order.get("by") + " " + city);
  }
}
