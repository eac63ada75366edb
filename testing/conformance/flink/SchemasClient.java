import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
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

/** Confluent's Java client, as Flink uses it. Writes the first Avro record, and reads all three. */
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

  public static void main(String[] arguments) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", arguments[0]);
    var registry = new CachedSchemaRegistryClient(arguments[1], 10);
    var coder = new ConfluentSchemaRegistryCoder(TOPIC + "-value", registry);
    var bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(config, bytes, bytes)) {
      producer.send(new ProducerRecord<>(TOPIC, encode(coder))).get();
    }
    var raw = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<>(config, raw, raw)) {
      var partition = new TopicPartition(TOPIC, 0);
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      while (consumer.position(partition) < 3) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          print(coder, record.value());
        }
      }
    }
    System.out.println("versions " + registry.getAllVersions(TOPIC + "-value"));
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
