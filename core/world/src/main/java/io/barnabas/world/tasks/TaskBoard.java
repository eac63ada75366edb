package io.barnabas.world.tasks;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The one place where a node's background tasks report their outcomes. Thread-safe. */
public final class TaskBoard {
  private final LongSupplier nanoTime;
  private final Map<String, TaskStatus> statuses = new ConcurrentHashMap<>();
  private final Map<String, CertificateExpiry> certificates = new ConcurrentHashMap<>();
  private final Map<String, TicketExpiry> tickets = new ConcurrentHashMap<>();
  private volatile List<BackgroundTask> order = List.of();

  public TaskBoard(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Sets the order in which tasks are reported. */
  public void reportInOrder(List<BackgroundTask> tasks) {
    order = List.copyOf(tasks);
  }

  /**
   * Returns the status to which a task reports. The task appears in this node's reports from the
   * first call on.
   */
  public TaskStatus of(BackgroundTask task) {
    return statuses.computeIfAbsent(task.name(), _ -> new TaskStatus(task, nanoTime));
  }

  /**
   * Returns the current state of each task that this node runs, in the order given to {@link
   * #reportInOrder}.
   */
  public List<TaskStatus.Outcomes> outcomes() {
    return statuses.values().stream()
        .map(TaskStatus::outcomes)
        .sorted(Comparator.comparingInt(each -> order.indexOf(each.task())))
        .toList();
  }

  /**
   * Records the earliest expiry among a listener's certificates, replacing the result of the
   * previous check.
   */
  public void recordCertificateExpiry(CertificateExpiry expiry) {
    certificates.put(expiry.listener(), expiry);
  }

  /** Records when a new Kerberos ticket expires, replacing the previous one for its purpose. */
  public void recordTicketExpiry(TicketExpiry expiry) {
    tickets.put(expiry.purpose(), expiry);
  }

  /** Returns the node's newest Kerberos tickets, sorted by purpose. */
  public List<TicketExpiry> tickets() {
    return tickets.values().stream().sorted(Comparator.comparing(TicketExpiry::purpose)).toList();
  }

  /** Returns the earliest certificate expiry of each TLS listener, sorted by listener name. */
  public List<CertificateExpiry> certificates() {
    return certificates.values().stream()
        .sorted(Comparator.comparing(CertificateExpiry::listener))
        .toList();
  }
}
