package io.barnabas.metadata.cluster;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.partition.Elections;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The command that fences brokers whose sessions have ended, and elects other leaders for their
 * partitions. It skips brokers that have registered again or are already fenced.
 */
public record FenceBrokers(List<Incarnation> brokers) implements Command<List<Integer>> {
  public FenceBrokers {
    brokers = List.copyOf(brokers);
  }

  @Override
  public boolean isFromClusterNode() {
    return true;
  }

  /** Fences the brokers, and responds with the IDs of those that were newly fenced. */
  @Override
  public Decision<List<Integer>> decide(ClusterImage image, long nowMs) {
    List<MetadataRecord> records = new ArrayList<>();
    Set<Integer> fenced = new HashSet<>();
    List<Cause> causes = new ArrayList<>();
    for (Incarnation each : brokers) {
      MetadataRecord.BrokerImage broker = image.brokers().get(each.id());
      if (broker != null
          && broker.epoch() == each.epoch()
          && !broker.fenced()
          && fenced.add(each.id())) {
        records.add(
            new MetadataRecord.BrokerChanged(
                broker.id(),
                broker.epoch(),
                true,
                broker.inControlledShutdown(),
                false,
                each.cause()));
        causes.add(each.cause());
      }
    }
    if (!fenced.isEmpty()) {
      records.addAll(
          new Elections(image.apply(records))
              .changesWithoutBrokers(fenced, new Causes(causes.getFirst(), causes)));
    }
    return new Decision<>(records, fenced.stream().sorted().toList());
  }

  /**
   * One registration of a broker that is to be fenced.
   *
   * @param cause why the broker counts as gone; its node is the broker's ID
   */
  public record Incarnation(long epoch, Cause cause) {
    public int id() {
      return cause.node();
    }
  }
}
