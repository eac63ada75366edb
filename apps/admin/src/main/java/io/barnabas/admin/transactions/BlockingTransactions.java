package io.barnabas.admin.transactions;

import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;

/** Tells a reader of committed records why it stops before the end of partitions. */
public final class BlockingTransactions {
  /**
   * The maximum number of held-up partitions that are described, because each may take a request to
   * a coordinator.
   */
  private static final int MAX_NAMED = 5;

  private BlockingTransactions() {}

  /** A sentence for each held-up partition; empty if no transaction is open in them. */
  public static List<String> describe(Admin admin, LedPartitions partitions) {
    List<HeldUpPartition> held = HeldUpPartition.of(admin, partitions);
    List<String> sentences = new ArrayList<>();
    for (TransactionSummary transaction :
        TransactionSummary.holdingUpKnownPartitions(
            admin, held.stream().limit(MAX_NAMED).toList())) {
      for (HeldUpPartition each : transaction.holdsUp()) {
        sentences.add(
            "%s is held up by %s: %s from offset %s on cannot be read until it ends."
                .formatted(
                    each.id(),
                    transaction.inWords(),
                    Amounts.count(each.records(), "record"),
                    each.producer().currentTransactionStartOffset().orElseThrow()));
      }
    }
    if (held.size() > MAX_NAMED) {
      sentences.add(
          "%s held up, too: see 'barnabas transactions list'."
              .formatted(Amounts.countIs(held.size() - MAX_NAMED, "more partition")));
    }
    return sentences;
  }
}
