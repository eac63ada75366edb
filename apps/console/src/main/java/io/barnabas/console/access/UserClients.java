package io.barnabas.console.access;

import io.barnabas.admin.client.Reports;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/** The Kafka clients that the requests of one user and browser share. Thread-safe. */
final class UserClients implements AutoCloseable {
  private final Route route;
  private final Reports reports;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable Admin admin;

  UserClients(Route route) {
    this.route = route;
    reports = new Reports(route.properties());
  }

  Admin admin() {
    lock.lock();
    try {
      if (admin == null) {
        admin = Admin.create(route.properties());
      }
      return admin;
    } finally {
      lock.unlock();
    }
  }

  Reports reports() {
    return reports;
  }

  @Override
  public void close() {
    reports.close();
    lock.lock();
    try {
      if (admin != null) {
        admin.close(Duration.ofMillis(1));
      }
    } finally {
      lock.unlock();
    }
  }
}
