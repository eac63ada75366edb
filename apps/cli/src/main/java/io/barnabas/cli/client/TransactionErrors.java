package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Turns errors about a transaction into sentences that name the transaction. */
final class TransactionErrors {
  private TransactionErrors() {}

  /**
   * Asks a transaction's coordinator for it.
   *
   * @throws AdminException if no coordinator knows it, or the cluster has no transactions yet
   */
  static TransactionDescription describe(Admin admin, String id) {
    try {
      return Cluster.await(admin.describeTransactions(List.of(id)).description(id));
    } catch (TransactionalIdNotFoundException e) {
      throw new AdminException("There is no transactional id " + id + ".", e);
    } catch (UnsupportedVersionException e) {
      throw new AdminException(
          "Transactions begin when the cluster's upgrade is finished: barnabas cluster status says"
              + " when that is.",
          e);
    }
  }
}
