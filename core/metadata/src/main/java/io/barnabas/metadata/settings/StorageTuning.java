package io.barnabas.metadata.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Defines the topic settings that only tune how records are stored. Tools copy them from Kafka
 * along with all other settings, and a refusal would lose those too, so every value that Kafka
 * accepts is accepted.
 */
final class StorageTuning {
  private static final String NO_EFFECT = " Stored only: it changes nothing here.";

  private static final List<CompressionType> WITH_LEVELS =
      List.of(CompressionType.GZIP, CompressionType.LZ4, CompressionType.ZSTD);

  private StorageTuning() {}

  static void define(ConfigDef d) {
    for (CompressionType codec : WITH_LEVELS) {
      d.define(
          "compression.%s.level".formatted(codec.name),
          INT,
          codec.defaultLevel(),
          codec.levelValidator(),
          LOW,
          "The level at which the leader compresses batches, where compression.type is %s.%s"
              .formatted(
                  codec.name, codec == CompressionType.ZSTD ? " More than 9 counts as 9." : ""));
    }
    d.define("preallocate", BOOLEAN, false, LOW, "Whether segments are preallocated." + NO_EFFECT);
    d.defineInternal(
        "internal.segment.bytes",
        INT,
        1 << 30,
        atLeast(1),
        LOW,
        "Kafka's segment size for its own tests." + NO_EFFECT);
  }
}
