import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * Uses the image through Testcontainers' module for Kafka, and prints the records that it reads.
 */
public final class Trial {
  private static final DockerImageName IMAGE =
      DockerImageName.parse("barnabas").asCompatibleSubstituteFor("apache/kafka");

  private Trial() {}

  public static void main(String[] arguments) throws Exception {
    try (KafkaContainer node = new KafkaContainer(IMAGE)) {
      node.start();
      produce(node, "from the host");
      System.out.println("alone: " + consume(node));
    }
    try (Network network = Network.newNetwork();
        KafkaContainer node =
            new KafkaContainer(IMAGE).withNetwork(network).withListener("kafka:19092");
        GenericContainer<?> neighbour = new GenericContainer<>(IMAGE)) {
      node.start();
      neighbour.withNetwork(network).withCommand("sleep", "infinity").start();
      String command =
          "export BARNABAS_BOOTSTRAP=kafka:19092; barnabas topics create notes"
              + " && echo from a neighbour | barnabas produce notes";
      System.out.println(neighbour.execInContainer("bash", "-c", command));
      System.out.println("in a network: " + consume(node));
    }
  }

  private static void produce(KafkaContainer node, String value) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", node.getBootstrapServers());
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("notes", value)).get();
    }
  }

  private static String consume(KafkaContainer node) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", node.getBootstrapServers(),
            "group.id", "readers",
            "auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("notes"));
      return consumer.poll(Duration.ofMinutes(2)).iterator().next().value();
    }
  }
}
