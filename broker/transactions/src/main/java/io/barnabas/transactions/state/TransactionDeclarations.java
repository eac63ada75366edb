package io.barnabas.transactions.state;

import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the heap share and background tasks of transactions. */
public final class TransactionDeclarations {
  public static final HeapShare TRANSACTIONS =
      HeapShare.named("transactions", "transactional IDs")
          .percentOfHeap(1, 5)
          .holdsUpClientsAtLimit(
              "New transactional IDs, and new partitions of a transaction, get"
                  + " COORDINATOR_NOT_AVAILABLE. A transaction can always be completed.");

  public static final BackgroundTask TRANSACTION_MARKERS =
      BackgroundTask.named(
              "TRANSACTION_MARKERS",
              Retries.whileDue(0, 10),
              "writes the markers of ended transactions")
          .whileFailing(
              "Consumers with read_committed wait at these transactions.",
              "Bring the partitions' leaders and in-sync replicas back.");

  public static final BackgroundTask HANGING_TRANSACTIONS =
      BackgroundTask.named(
              "HANGING_TRANSACTIONS",
              Retries.AT_INTERVALS,
              "aborts transactions that no coordinator knows")
          .whileFailing(
              "Consumers with read_committed may wait at such a transaction.",
              "Bring the leaders of __transaction_state back.");

  private TransactionDeclarations() {}
}
