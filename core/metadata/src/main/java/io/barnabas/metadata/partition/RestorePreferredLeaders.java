package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Has preferred leaders lead again where they can.
 *
 * @param most how many partitions at once, so that not all clients move together; 1 or more
 */
public record RestorePreferredLeaders(int most)
    implements Command<RestorePreferredLeaders.Restored> {
  public RestorePreferredLeaders {
    if (most < 1) {
      throw new IllegalArgumentException("At most " + most);
    }
  }

  @Override
  public boolean isMembers() {
    return true;
  }

  @Override
  public Decision<Restored> decide(ClusterImage image, long nowMs) {
    Elections elections = new Elections(image);
    List<MetadataRecord> records = new ArrayList<>();
    int possible = 0;
    for (TopicImage topic : image.topics().values()) {
      for (int number : new TreeMap<>(topic.partitions()).keySet()) {
        if (canBeRestored(elections, topic, number)) {
          possible++;
          if (records.size() < most) {
            elect(elections, topic, number, Cause.of(Cause.Type.PREFERRED_AUTOMATIC))
                .ifPresent(records::add);
          }
        }
      }
    }
    return new Decision<>(
        elections.inShort(records), new Restored(records.size(), possible - records.size()));
  }

  /** The changes that have one broker lead wherever it is preferred and can. */
  public static List<MetadataRecord> on(ClusterImage image, int broker, Cause cause) {
    Elections elections = new Elections(image);
    List<MetadataRecord> records = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      topic
          .partitions()
          .forEach(
              (number, partition) -> {
                if (partition.replicas().getFirst() == broker
                    && canBeRestored(elections, topic, number)) {
                  elect(elections, topic, number, cause).ifPresent(records::add);
                }
              });
    }
    return elections.inShort(records);
  }

  private static Optional<MetadataRecord> elect(
      Elections elections, TopicImage topic, int number, Cause cause) {
    return new PartitionChange(elections, topic, number, Causes.of(cause))
        .electing(PartitionChange.Election.PREFERRED)
        .electedRecord();
  }

  private static boolean canBeRestored(Elections elections, TopicImage topic, int number) {
    PartitionImage partition = topic.partitions().get(number);
    if (partition == null) {
      return false;
    }
    int preferred = partition.replicas().getFirst();
    return partition.leader() != preferred
        && partition.isr().contains(preferred)
        && elections.isOnline(preferred, partition.directoryOf(preferred))
        && !elections.isInMaintenance(preferred)
        && elections.hasRoom(preferred, partition.directoryOf(preferred));
  }

  /**
   * The progress of the command.
   *
   * @param elected how many partitions have their preferred leader again
   * @param left how many more could have
   */
  public record Restored(int elected, int left) {}
}
