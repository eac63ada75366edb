package io.barnabas.admin.transactions;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import java.lang.reflect.Proxy;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Test;

class TransactionsTest {
  @Test
  void aClusterWithoutTransactionsSaysWhenTheyBegin() {
    Admin admin =
        (Admin)
            Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (proxy, method, arguments) -> {
                  throw new UnsupportedVersionException("FindCoordinator failed");
                });
    assertThatThrownBy(() -> Transactions.describe(admin, "orders"))
        .isInstanceOf(AdminException.class)
        .hasMessageContaining("when the cluster's upgrade is finished");
  }
}
