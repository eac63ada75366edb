package io.barnabas.settings;

import io.barnabas.settings.GivenSetting.Use;
import java.util.List;
import java.util.Optional;

/**
 * Settings of old Kafka releases and of extensions. Apache Kafka 4 lacks them, but old files still
 * have them.
 */
final class ObsoleteSettings {
  private static final String WITHOUT_LISTENERS =
      "Say it in listeners and advertised.listeners; without them a node listens on"
          + " 127.0.0.1:9092.";
  private static final String OLD = "Apache Kafka 4 has no such setting either.";
  private static final String EXTENSION = "It belongs to an extension that is not here.";

  private static final List<OldName> ALL =
      List.of(
          // A typo in authorizer.class.name must not switch the ACLs off.
          reliedOn("authorizer.*", MissingFeatures.AUTHORIZER),
          reliedOn("opa.authorizer.*", MissingFeatures.AUTHORIZER),
          reliedOn("strimzi.authorization.*", MissingFeatures.AUTHORIZER),
          leftOver("delegation.token.master.key", "It is delegation.token.secret.key now."),
          leftOver("quota.producer.default", MissingFeatures.QUOTAS),
          leftOver("quota.consumer.default", MissingFeatures.QUOTAS),
          leftOver(
              "zookeeper.*",
              "There is no ZooKeeper. A node is a cluster of its own unless it has"
                  + " controller.quorum.voters."),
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
          leftOver("auto.include.jmx.reporter", "There are no JMX metrics."),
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

  private ObsoleteSettings() {}

  /**
   * Classifies a setting of an old Kafka release or of an extension. Returns empty if the name is
   * not one of those.
   */
  static Optional<GivenSetting> find(String written, String name, String value) {
    return ALL.stream()
        .filter(old -> old.matches(name))
        .findFirst()
        .map(old -> new GivenSetting(written, old.use(value), old.sentence()));
  }

  private static OldName reliedOn(String pattern, String sentence) {
    return new OldName(pattern, true, sentence);
  }

  private static OldName leftOver(String pattern, String sentence) {
    return new OldName(pattern, false, sentence);
  }

  /**
   * A pattern for obsolete setting names.
   *
   * @param pattern a name, in which a final * matches any suffix
   * @param isReliedOn whether a non-blank value asks for something that Barnabas lacks, and so
   *     prevents startup
   */
  private record OldName(String pattern, boolean isReliedOn, String sentence) {
    boolean matches(String name) {
      return pattern.endsWith("*")
          ? name.startsWith(pattern.replace("*", ""))
          : name.equals(pattern);
    }

    Use use(String value) {
      return isReliedOn && !value.isBlank() ? Use.NOT_HERE : Use.LEFT_OVER;
    }
  }
}
