package io.barnabas.conformance;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Whose brokers are tested. */
enum Kind {
  APACHE_KAFKA,
  BARNABAS;

  private static final String PROPERTY = "conformance.subjects";

  /**
   * Those that a test class is to run on, the oracle first. Unless {@value #PROPERTY} names them,
   * Apache Kafka is left out if the class has passed there as it is now.
   */
  static Stream<Kind> wanted(Class<?> test) {
    String named = System.getProperty(PROPERTY);
    if (named != null) {
      return Arrays.stream(named.split(",", -1)).map(Kind::valueOf);
    }
    return KafkaAgreement.isNoted(test) ? Stream.of(BARNABAS) : Arrays.stream(values());
  }

  /** Both, for tests that compare one with the other. */
  static List<Kind> both() {
    return List.of(values());
  }

  static boolean isKafkaAlone() {
    return APACHE_KAFKA.name().equals(System.getProperty(PROPERTY));
  }
}
