package io.barnabas.testkit;

import java.util.List;

/**
 * Preloads the classes of the test's own Kafka client while the test waits for its nodes anyway.
 * Class loading is about half of the time that a JVM's first client takes.
 */
final class ClientClasses {
  private static final String KAFKA = "org.apache.kafka.";

  /**
   * The Kafka classes that are linked but not initialized, because the test may still configure the
   * loggers that they would create.
   */
  private static final List<String> LINKED =
      List.of(
          "common.requests.AbstractRequest",
          "common.requests.AbstractResponse",
          "common.network.Selector",
          "clients.NetworkClient",
          "clients.producer.KafkaProducer",
          "clients.producer.internals.Sender");

  private ClientClasses() {}

  static void preload() {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    try {
      // Builds the schemas of all requests and responses.
      Class.forName(KAFKA + "common.protocol.ApiKeys", true, loader);
      for (String name : LINKED) {
        // Reflection links a class, which loads those that it refers to.
        Object unused = Class.forName(KAFKA + name, false, loader).getDeclaredFields();
      }
    } catch (ClassNotFoundException | NoClassDefFoundError e) {
      // The test need not have Kafka's client. If it uses an incomplete one, it gets the error
      // then.
    }
  }
}
