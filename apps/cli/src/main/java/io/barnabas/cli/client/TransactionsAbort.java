package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.cli.text.Output;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas transactions abort}. */
@Command(
    name = "abort",
    description = {
      "Abort transactions. Their producers can write nothing more, and must be started anew."
    })
final class TransactionsAbort extends ClusterCommand.WithAdmin {
  @Parameters(paramLabel = "TRANSACTION", arity = "0..*", description = "The transactional ids.")
  private List<String> ids = List.of();

  @Option(
      names = "--hanging",
      paramLabel = "TOPIC:PARTITION",
      description = {
        "Abort the open transaction in this partition, if no coordinator knows it.",
        "May be repeated."
      })
  private List<String> hanging = List.of();

  @Override
  void run(Admin admin, Output out) {
    if (ids.isEmpty() && hanging.isEmpty()) {
      throw new InvalidArgumentException("Say which transactions, or --hanging TOPIC:PARTITION.");
    }
    PerName.run(ids, id -> abort(admin, id, out));
    PerName.run(hanging, partition -> abortHanging(admin, partition, out));
  }

  private static void abort(Admin admin, String id, Output out) {
    // This also checks that the id exists: Kafka's brokers would create an unknown id.
    TransactionState state = TransactionErrors.describe(admin, id).state();
    if (state == TransactionState.PREPARE_COMMIT) {
      throw new AdminException(
          "The transaction of %s is being committed. It can no longer be aborted.".formatted(id));
    }
    Cluster.await(admin.forceTerminateTransaction(id).result());
    print(
        out,
        "transaction",
        id,
        TransactionView.hasEnded(state)
            ? id + " had no open transaction. Its producer is fenced."
            : "Aborted the transaction of " + id + ".");
  }

  private static void abortHanging(Admin admin, String partition, Output out) {
    List<HeldUpPartition> held =
        HeldUpPartition.of(admin, PartitionChoice.read(admin, List.of(partition)));
    if (held.isEmpty()) {
      throw new AdminException("No transaction holds up " + partition + ".");
    }
    for (HeldUpPartition each : held) {
      ProducerState producer = each.producer();
      knownTo(admin, each)
          .ifPresent(
              id -> {
                throw new AdminException(
                    "%s is held up by %s, which its coordinator knows: abort that by its name."
                        .formatted(each.id(), id));
              });
      if (HeldUpPartition.stillHeld(admin, List.of(each)).isEmpty()) {
        throw new AdminException("The transaction in %s has ended meanwhile.".formatted(each.id()));
      }
      Cluster.await(
          admin
              .abortTransaction(
                  new AbortTransactionSpec(
                      each.id(),
                      producer.producerId(),
                      (short) producer.producerEpoch(),
                      producer.coordinatorEpoch().orElse(0)))
              .all());
      print(
          out,
          "partition",
          each.id().toString(),
          "Aborted the transaction of producer %s in %s."
              .formatted(producer.producerId(), each.id()));
    }
  }

  /** The transactional id, if its coordinator has the partition in the present transaction. */
  private static Optional<String> knownTo(Admin admin, HeldUpPartition held) {
    long producerId = held.producer().producerId();
    return Cluster.await(
            admin
                .listTransactions(
                    new ListTransactionsOptions().filterProducerIds(List.of(producerId)))
                .all())
        .stream()
        .map(TransactionListing::transactionalId)
        .filter(id -> TransactionView.describe(admin, id).filter(held::isPartOf).isPresent())
        .findFirst();
  }

  private static void print(Output out, String kind, String name, String sentence) {
    if (out.isJson()) {
      out.json(Map.of(kind, name));
    } else {
      out.line(sentence);
    }
  }
}
