package io.barnabas.server.settings;

import io.barnabas.server.settings.GivenSetting.Use;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Settings of old Kafka releases and of extensions. Apache Kafka 4 lacks them, but old files still
 * have them.
 */
final class OldNames {
  private static final String WITHOUT_LISTENERS =
      "Say it in listeners and advertised.listeners; without them a node listens on"
          + " 127.0.0.1:9092.";
  private static final String OLD = "Apache Kafka 4 has no such setting either.";
  private static final String EXTENSION = "It belongs to an extension that is not here.";

  /** No quota at all. */
  private static final String UNLIMITED = Long.toString(Long.MAX_VALUE);

  private static final List<OldName> ALL =
      List.of(
          reliedOn("*authorizer*", "", Missing.ACCESS),
          reliedOn("sasl.*", "", Missing.SASL),
          reliedOn("*.sasl.*", "", Missing.SASL),
          reliedOn("delegation.token.master.key", "", "It is delegation.token.secret.key now."),
          reliedOn("quota.producer.default", UNLIMITED, Missing.QUOTAS),
          reliedOn("quota.consumer.default", UNLIMITED, Missing.QUOTAS),
          leftOver(
              "zookeeper.*",
              "There is no ZooKeeper: without controller.quorum.voters this node is a cluster of"
                  + " its own."),
          leftOver("inter.broker.protocol.version", OLD),
          leftOver("log.message.format.version", OLD),
          leftOver("log.message.downconversion.enable", OLD),
          leftOver(
              "log.message.timestamp.difference.max.ms",
              "It is log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms"
                  + " now."),
          leftOver("host.name", WITHOUT_LISTENERS),
          leftOver("port", WITHOUT_LISTENERS),
          leftOver("advertised.host.name", WITHOUT_LISTENERS),
          leftOver("advertised.port", WITHOUT_LISTENERS),
          leftOver("auto.include.jmx.reporter", "There are no measurements by JMX."),
          leftOver("broker.id.generation.enable", "Each node has its node.id."),
          leftOver("reserved.broker.max.id", "Each node has its node.id."),
          leftOver("controlled.shutdown.max.retries", OLD),
          leftOver("controlled.shutdown.retry.backoff.ms", OLD),
          leftOver("leader.imbalance.per.broker.percentage", OLD),
          leftOver("replica.lag.max.messages", OLD),
          leftOver("offsets.storage", OLD),
          leftOver("dual.commit.enabled", OLD),
          leftOver("group.coordinator.new.enable", OLD),
          leftOver("password.encoder.*", OLD),
          leftOver("confluent.*", EXTENSION),
          leftOver("cruise.control.*", EXTENSION),
          leftOver("rsm.config.*", EXTENSION),
          leftOver("rlmm.config.*", EXTENSION));

  private OldNames() {}

  /** The verdict on a setting; empty if the name is not known at all. */
  static Optional<GivenSetting> find(String written, String name, String value) {
    return ALL.stream()
        .filter(old -> old.isMeant(name))
        .findFirst()
        .map(old -> new GivenSetting(written, old.use(value), old.sentence()));
  }

  private static OldName reliedOn(String pattern, String neutral, String sentence) {
    return new OldName(pattern, Set.copyOf(List.of("", neutral)), sentence);
  }

  private static OldName leftOver(String pattern, String sentence) {
    return new OldName(pattern, Set.of(), sentence);
  }

  /**
   * One or more names.
   *
   * @param pattern a name, in which a star at an end stands for anything
   * @param neutral the values that ask for nothing; none if every value is taken
   */
  private record OldName(String pattern, Set<String> neutral, String sentence) {
    boolean isMeant(String name) {
      String text = pattern.replace("*", "");
      boolean isOpen = pattern.startsWith("*");
      if (pattern.endsWith("*")) {
        return isOpen ? name.contains(text) : name.startsWith(text);
      }
      return isOpen ? name.endsWith(text) : name.equals(text);
    }

    Use use(String value) {
      return neutral.isEmpty() || neutral.contains(value.trim()) ? Use.LEFT_OVER : Use.NOT_HERE;
    }
  }
}
