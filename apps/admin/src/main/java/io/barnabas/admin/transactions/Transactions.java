package io.barnabas.admin.transactions;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.PartitionChoice;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Aborts transactions. */
public final class Transactions {
  private Transactions() {}

  /**
   * Reads the state of a transactional ID from its coordinator.
   *
   * @throws AdminException if no coordinator has the ID, or the cluster does not support
   *     transactions yet
   */
  static TransactionDescription describe(Admin admin, String id) {
    try {
      return Blocking.await(admin.describeTransactions(List.of(id)).description(id));
    } catch (TransactionalIdNotFoundException e) {
      throw new AdminException("There is no transactional id " + id + ".", e);
    } catch (UnsupportedVersionException e) {
      throw new AdminException(
          "Transactions begin when the cluster's upgrade is finished: barnabas cluster status says"
              + " when that is.",
          e);
    }
  }

  /** Fences the producer of a transactional id. Returns whether it had an open transaction. */
  public static boolean abort(Admin admin, String id) {
    // This also checks that the id exists: Kafka's brokers would create an unknown id.
    TransactionState state = describe(admin, id).state();
    if (state == TransactionState.PREPARE_COMMIT) {
      throw new AdminException(
          "The transaction of %s is being committed. It can no longer be aborted.".formatted(id));
    }
    Blocking.await(admin.forceTerminateTransaction(id).result());
    return !TransactionSummary.hasEnded(state);
  }

  /**
   * Aborts the hanging transactions in some partitions: those that are open in the log, but that no
   * coordinator has.
   *
   * @param partition as {@link PartitionChoice} parses it
   * @param aborted receives each partition after its abort
   */
  public static void abortHanging(
      Admin admin, String partition, Consumer<HeldUpPartition> aborted) {
    List<HeldUpPartition> held =
        HeldUpPartition.of(
            admin, LedPartitions.find(admin, PartitionChoice.read(admin, List.of(partition))));
    if (held.isEmpty()) {
      throw new AdminException("No transaction holds up " + partition + ".");
    }
    for (HeldUpPartition each : held) {
      findTransactionalId(admin, each)
          .ifPresent(id -> {
            throw new AdminException(
                "%s is held up by %s, which its coordinator knows: abort that by its name."
                    .formatted(each.id(), id));
          });
      if (HeldUpPartition.stillHeld(admin, List.of(each)).isEmpty()) {
        throw new AdminException("The transaction in %s has ended meanwhile.".formatted(each.id()));
      }
      writeAbortMarker(admin, each);
      aborted.accept(each);
    }
  }

  private static void writeAbortMarker(Admin admin, HeldUpPartition held) {
    ProducerState producer = held.producer();
    var marker =
        new AbortTransactionSpec(
            held.id(),
            producer.producerId(),
            (short) producer.producerEpoch(),
            producer.coordinatorEpoch().orElse(0));
    try {
      Blocking.await(admin.abortTransaction(marker).all());
    } catch (TransactionalIdAuthorizationException e) {
      throw new AdminException(
          ("The transaction in %s does not hang: its coordinator knows it. To see it, you need"
                  + " Describe on its transactional id.")
              .formatted(held.id()),
          e);
    }
  }

  /** The transactional id, if its coordinator has the partition in the present transaction. */
  private static Optional<String> findTransactionalId(Admin admin, HeldUpPartition held) {
    long producerId = held.producer().producerId();
    return Blocking.await(
            admin
                .listTransactions(
                    new ListTransactionsOptions().filterProducerIds(List.of(producerId)))
                .all())
        .stream()
        .map(TransactionListing::transactionalId)
        .filter(id -> TransactionSummary.describe(admin, id).filter(held::isPartOf).isPresent())
        .findFirst();
  }
}
