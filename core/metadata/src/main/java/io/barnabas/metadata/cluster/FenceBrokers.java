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
 * Fences brokers that are gone: other brokers lead their partitions. Skips incarnations that are
 * not the newest, or are fenced already.
 */
public record FenceBrokers(List<Incarnation> brokers) implements Command<List<Integer>> {
  public FenceBrokers {
    brokers = List.copyOf(brokers);
  }

  @Override
  public boolean isMembers() {
    return true;
  }

  /** Responds with the brokers that were fenced. */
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
              .without(fenced, new Causes(causes.getFirst(), causes)));
    }
    return new Decision<>(records, fenced.stream().sorted().toList());
  }

  /**
   * A broker as of one registration.
   *
   * @param cause why it counts as gone; about this broker
   */
  public record Incarnation(long epoch, Cause cause) {
    public int id() {
      return cause.node();
    }
  }
}
