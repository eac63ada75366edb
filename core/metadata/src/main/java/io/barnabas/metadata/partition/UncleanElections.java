package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** Finds elections of leaders that may lack acknowledged records. */
public final class UncleanElections {
  private UncleanElections() {}

  /**
   * Counts the unclean elections in metadata records: the partitions whose new leader was corrupt,
   * or was in neither the ISR nor the ELR.
   *
   * @param before the image on which the records were decided
   */
  public static int countIn(List<MetadataRecord> records, ClusterImage before) {
    long unclean = 0;
    for (MetadataRecord record : records) {
      unclean +=
          switch (record) {
            case MetadataRecord.LeadersChanged changed
                when changed.causes().general().type() == Cause.Type.LOGS_COMPARED ->
                0;
            case MetadataRecord.PartitionChanged(var topic, var number, var next, _) ->
                before.partition(topic, number).filter(next::acceptsLossOf).isPresent()
                    ? 1
                    : count(before, topic, Stream.of(new Elected(number, next.leader())));
            case MetadataRecord.LeadersChanged(var topic, var partitions, _) ->
                count(
                    before,
                    topic,
                    partitions.stream().map(each -> new Elected(each.partition(), each.leader())));
            default -> 0;
          };
    }
    return Math.toIntExact(unclean);
  }

  private record Elected(int partition, int leader) {}

  private static long count(ClusterImage before, Uuid topic, Stream<Elected> elected) {
    return elected
        .filter(each -> each.leader() != PartitionImage.NO_LEADER)
        .filter(each -> {
          Optional<PartitionImage> known = before.partition(topic, each.partition());
          return known.isPresent()
              && known.get().leader() != each.leader()
              && !known.get().isInIsrOrElr(each.leader());
        })
        .count();
  }
}
