package io.barnabas.net;

import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the heap shares and background tasks of the network layer. */
public final class NetworkDeclarations {
  public static final HeapShare CONNECTIONS =
      HeapShare.named("connections", "connections")
          .percentOfHeap(2, 30)
          .holdsUpClientsAtLimit(
              "Further clients can neither produce nor consume. 200 places remain for nodes and"
                  + " administrators.");

  public static final HeapShare TLS_BUFFERS =
      HeapShare.named("tls_buffers", "buffers of TLS connections that are moving large messages")
          .percentOfHeap(0.1, 2)
          .degradesAtLimit("Further connections move 16 KiB with each system call.");

  public static final HeapShare PARTITION_REQUESTS =
      HeapShare.named("partition_requests", "requests over 64 KiB that may wait for a disk")
          .percentOfHeap(2, 8)
          .holdsUpClientsAtLimit(
              "They take turns. A request that exceeds the limit alone closes its connection.");

  public static final HeapShare LOGIN_REQUESTS =
      HeapShare.named("login_requests", "requests over 64 KiB that precede authentication")
          .percentOfHeap(0.5, 1)
          .holdsUpClientsAtLimit(
              "They take turns. A request that exceeds the limit alone closes its connection.");

  public static final HeapShare REQUESTS =
      HeapShare.named("requests", "other requests over 64 KiB that are being handled")
          .percentOfHeap(2, 8)
          .holdsUpClientsAtLimit(
              "They take turns. A request that exceeds the limit alone closes its connection.");

  public static final HeapShare QUEUED_REQUESTS =
      HeapShare.named(
              "queued_requests",
              "requests over 8 KiB that wait for a coordinator, the controller or another node")
          .percentOfHeap(0.5, 3)
          .holdsUpClientsAtLimit(
              "The next such request closes its connection. ISR changes and transaction markers are"
                  + " exempt.");

  public static final HeapShare QUEUED_WRITES =
      HeapShare.named(
              "queued_writes",
              "Produce requests for about 400 partitions or more that wait for the ISR")
          .percentOfHeap(1, 2)
          .holdsUpClientsAtLimit("The next such request closes its connection.");

  public static final HeapShare WAITING_CLIENTS =
      HeapShare.named("waiting_clients", "waiting fetches and unread responses over 8 KiB")
          .percentOfHeap(2, 6)
          .holdsUpClientsAtLimit("The connections that have waited longest are closed.");

  public static final HeapShare CLIENTS =
      HeapShare.named("clients", "the table of clients and failed connections, up to 16 MiB")
          .percentOfHeap(1, 1)
          .degradesAtLimit(
              "Each principal and each host keeps an equal part. Closed and quiet clients are"
                  + " evicted first.");

  public static final BackgroundTask ACCEPTING =
      BackgroundTask.named("ACCEPTING", Retries.whileDue(5, 10), "accepts connections")
          .whileFailing(
              "New clients cannot connect.",
              "Raise the process's limit of open files, or close idle connections.");

  public static final BackgroundTask CERTIFICATES =
      BackgroundTask.named(
              "CERTIFICATES", Retries.AT_INTERVALS, "reloads changed keys and certificates")
          .whileFailing(
              "The previous certificates stay in use, and a restart would fail.",
              "Correct the files.");

  public static final BackgroundTask TOKEN_KEYS =
      BackgroundTask.named(
              "TOKEN_KEYS",
              Retries.AT_INTERVALS,
              "reads the keys that OAuth tokens are checked with")
          .whileFailing(
              "Tokens with new keys are refused.",
              "Check sasl.oauthbearer.jwks.endpoint.url, and what it names.");

  public static final BackgroundTask KERBEROS_TICKETS =
      BackgroundTask.named(
              "KERBEROS_TICKETS", Retries.AT_INTERVALS, "renews the node's Kerberos tickets")
          .whileFailing(
              "Once a ticket has expired, the node cannot open connections with it to other nodes"
                  + " or to a mirror's source. Open connections continue until their sessions end.",
              "Check the KDC, the keytab and the clocks. See docs/operating/kerberos.md.");

  private NetworkDeclarations() {}
}
