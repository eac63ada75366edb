package io.barnabas.api;

import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/**
 * Declares the heap shares and tasks that cannot be declared by their owners. Tiered storage needs
 * the limit of the groups' share and may not import that feature. The console depends on the
 * server, so the server's catalog cannot import the console.
 */
public final class SharedDeclarations {
  public static final HeapShare GROUPS =
      HeapShare.named("groups", "groups and offsets")
          .percentOfHeap(3, 14)
          .holdsUpClientsAtLimit(
              "New groups, members and offsets get COORDINATOR_NOT_AVAILABLE. Members can always"
                  + " leave. Offsets can be overwritten, unless in a transaction or with longer"
                  + " metadata.");

  public static final HeapShare CLIENT_METRICS =
      HeapShare.named("client_metrics", "metrics that clients push, up to 16 MiB")
          .percentOfHeap(1, 1)
          .degradesAtLimit("Pushes are dropped, and the oldest client is evicted.");

  public static final HeapShare MBEANS =
      HeapShare.named("mbeans", "the MBeans of topics and partitions, if the JVM has a JMX agent")
          .percentOfHeap(0.1, 10)
          .degradesAtLimit("Further topics and partitions have no MBeans.");

  public static final HeapShare CONSOLE =
      HeapShare.named(
              "console", "running requests of the console, with the schemas that they have parsed")
          .percentOfHeap(6.5, 10)
          .minLimitMib(36)
          .holdsUpClientsAtLimit(
              "Further requests wait, or get HTTP status 503. Records whose schema does not fit"
                  + " stay bytes.");

  /** Declared here, so that a node without plug-ins loads no class of their module. */
  public static final BackgroundTask PLUGINS =
      BackgroundTask.named("PLUGINS", Retries.whileDue(0, 60), "runs the plug-ins")
          .whileFailing(
              "The requests that need the plug-in are delayed or fail. Nothing is allowed without"
                  + " its verdict.",
              "Check the server that the plug-in asks, and see the node's log output. Restart the"
                  + " node if a call never returns.");

  private SharedDeclarations() {}
}
