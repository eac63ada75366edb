package io.barnabas.server;

import io.barnabas.api.StartupException;
import io.barnabas.control.Controller;
import io.barnabas.metadata.Features;
import io.barnabas.quorum.Quorum;
import io.barnabas.world.World;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Waits until a starting node has all cluster metadata that was committed so far. Its own copy may
 * be old, and partitions that are missing there would look like strays.
 */
final class MetadataCatchUp {
  private static final long RETRY_NANOS = 50_000_000;

  private MetadataCatchUp() {}

  /**
   * Waits until the node has applied all committed metadata, and checks that its release supports
   * the cluster's feature levels.
   *
   * @param ended completes when the node has failed or is closed
   * @throws StartupException if that happens first, or if a feature level is unsupported
   */
  static void await(
      World world, Quorum quorum, Controller controller, CompletableFuture<Optional<String>> ended)
      throws StartupException {
    long index = readIndex(world, quorum, ended);
    CompletableFuture<Void> reached = new CompletableFuture<>();
    controller.onImage(image -> {
      if (image.version() >= index) {
        reached.complete(null);
      }
    });
    CompletableFuture.anyOf(reached, ended).join();
    refuseIfEnded(ended);
    // The active controller checks the feature levels of registering brokers, but a standalone node
    // or a dedicated controller must check its own.
    try {
      Features.checkSupport(controller.image());
    } catch (UnsupportedVersionException e) {
      throw new StartupException(StartupException.sentence(e), e);
    }
  }

  private static long readIndex(
      World world, Quorum quorum, CompletableFuture<Optional<String>> ended)
      throws StartupException {
    while (true) {
      try {
        return quorum.readIndex().join();
      } catch (CompletionException e) {
        // No quorum leader is known yet, so retry.
        refuseIfEnded(ended);
        world.threads().sleep(RETRY_NANOS);
      }
    }
  }

  private static void refuseIfEnded(CompletableFuture<Optional<String>> ended)
      throws StartupException {
    if (ended.isDone()) {
      throw new StartupException(ended.join().orElse("The node was closed while it started") + ".");
    }
  }
}
