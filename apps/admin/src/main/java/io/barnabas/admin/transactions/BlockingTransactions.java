package io.barnabas.admin.transactions;

import io.barnabas.admin.units.Amounts;
import io.barnabas.world.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/** Tells a reader of committed records why it stops before the end of partitions. */
public final class BlockingTransactions {
  /** Each partition takes requests to all coordinators. */
  private static final int MAX_NAMED = 5;

  private static final int MAX_ID_LENGTH = 200;

  private BlockingTransactions() {}

  /** A sentence for each held-up partition; empty if no transaction is open in them. */
  public static List<String> describe(Admin admin, Set<TopicPartition> partitions) {
    List<HeldUpPartition> held = HeldUpPartition.of(admin, partitions);
    List<String> sentences = new ArrayList<>();
    for (HeldUpPartition each : held.stream().limit(MAX_NAMED).toList()) {
      sentences.add(
          "%s is held up by %s: %s from offset %s on cannot be read until it ends."
              .formatted(
                  each.id(),
                  name(admin, each)
                      .map(id -> "the transaction " + Printable.line(id, MAX_ID_LENGTH))
                      .orElse("a transaction of producer " + each.producer().producerId()),
                  Amounts.count(each.records(), "record"),
                  each.producer().currentTransactionStartOffset().orElseThrow()));
    }
    if (held.size() > MAX_NAMED) {
      sentences.add(
          "%s held up, too: see 'barnabas transactions list'."
              .formatted(Amounts.countIs(held.size() - MAX_NAMED, "more partition")));
    }
    return sentences;
  }

  private static Optional<String> name(Admin admin, HeldUpPartition held) {
    try {
      return Transactions.knownTo(admin, held);
    } catch (ApiException e) {
      // A coordinator does not respond. The producer's id names the transaction, too.
      return Optional.empty();
    }
  }
}
