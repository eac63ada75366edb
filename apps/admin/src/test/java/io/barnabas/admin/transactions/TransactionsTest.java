package io.barnabas.admin.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Test;

class TransactionsTest {
  private static Admin failingWith(RuntimeException failure) {
    return (Admin)
        Proxy.newProxyInstance(
            Admin.class.getClassLoader(),
            new Class<?>[] {Admin.class},
            (proxy, method, arguments) -> {
              throw failure;
            });
  }

  @Test
  void aClusterWithoutTransactionsSaysWhenTheyBegin() {
    Admin admin = failingWith(new UnsupportedVersionException("FindCoordinator failed"));
    assertThatThrownBy(() -> Transactions.describe(admin, "orders"))
        .isInstanceOf(AdminException.class)
        .hasMessageContaining("when the cluster's upgrade is finished");
  }

  @Test
  void whileABrokerIsSilentATransactionIsNamedByItsProducer() {
    ProducerState producer = new ProducerState(7, 0, 0, 0, OptionalInt.empty(), OptionalLong.of(0));
    HeldUpPartition held = new HeldUpPartition(new TopicPartition("orders", 0), 3, producer);
    assertThat(
            TransactionSummary.holdingUpKnownPartitions(
                failingWith(new TimeoutException()), List.of(held)))
        .map(TransactionSummary::inWords)
        .containsExactly("a transaction of producer 7");
  }
}
