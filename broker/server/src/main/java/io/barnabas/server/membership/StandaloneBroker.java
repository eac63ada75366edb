package io.barnabas.server.membership;

import io.barnabas.api.StartupException;
import io.barnabas.control.Controller;
import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.log.LogDirectories;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.cluster.RegisterBroker;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers a standalone node's broker with its own controller, and reports the state of its data
 * directories there.
 */
public final class StandaloneBroker {
  private static final Logger LOG = LoggerFactory.getLogger(StandaloneBroker.class);

  private final NodeIdentity self;
  private final Controller controller;
  private final LogDirectories directories;
  private final DirectoryStatus news;

  public StandaloneBroker(
      NodeIdentity self, Controller controller, LogDirectories directories, DirectoryStatus news) {
    this.self = self;
    this.controller = controller;
    this.directories = directories;
    this.news = news;
  }

  /**
   * Registers the broker. From then on records failed and cordoned directories in the cluster
   * metadata.
   *
   * @throws StartupException if the broker cannot register
   */
  public void join() throws StartupException {
    RegisterBroker command =
        RegisterBroker.standalone(
            new RegisterBroker.Identity(
                self.id(),
                self.incarnation(),
                self.rack(),
                self.endpoints(),
                self.directories(),
                self.features()));
    try {
      long epoch = controller.submit(command).join().epoch();
      directories.all().forEach(each -> each.onFailure(cause -> reportDirectoryStatus(epoch)));
      controller.onImage(image -> {
        boolean isKnown = image.broker(self.id()).filter(this::matchesDirectoryStatus).isPresent();
        if (!isKnown) {
          reportDirectoryStatus(epoch);
        }
      });
    } catch (CompletionException e) {
      throw new StartupException(
          "The node could not join its cluster: %s.".formatted(e.getMessage()), e);
    }
  }

  private boolean matchesDirectoryStatus(BrokerImage known) {
    Set<Uuid> failed = news.failed().get();
    return failed.isEmpty()
        ? Set.copyOf(known.cordoned()).equals(Set.copyOf(news.cordoned().get()))
        : known.directories().stream().noneMatch(failed::contains);
  }

  private void reportDirectoryStatus(long epoch) {
    BrokerHeartbeat command =
        new BrokerHeartbeat(
            self.id(),
            epoch,
            epoch,
            false,
            false,
            List.copyOf(news.failed().get()),
            Optional.of(news.cordoned().get()),
            // Full directories are not reported: no other broker could lead their partitions.
            List.of());
    var _ =
        controller
            .submit(command)
            .whenComplete((heard, failure) -> {
              if (failure != null) {
                LOG.error(
                    "The state of the data directories could not be recorded, so clients see"
                        + " the previous one",
                    failure);
              }
            });
  }
}
