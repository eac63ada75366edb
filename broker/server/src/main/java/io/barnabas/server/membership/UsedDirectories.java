package io.barnabas.server.membership;

import io.barnabas.control.membership.BrokerFiles;
import io.barnabas.control.membership.DirectoryUse;
import io.barnabas.control.membership.RestoredFiles;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;

/**
 * Reads and writes the broker epochs and incarnations that each data directory stores about the
 * broker's registrations. A directory that fails during a write is skipped, unless all have failed.
 */
record UsedDirectories(
    LogDirectories directories, RestoredFiles restored, Supplier<List<Uuid>> cordons)
    implements BrokerFiles {
  private static final long NONE = -1;

  /** Returns the data directories that a broker has used before. */
  private List<LogDirectory> used() {
    return directories.all().stream()
        .filter(each -> each.wasCleanlyClosed() || each.lastUsedBrokerEpoch() != NONE)
        .toList();
  }

  @Override
  public long cleanShutdownEpoch() {
    List<Long> epochs =
        used().stream().map(LogDirectory::cleanShutdownBrokerEpoch).distinct().toList();
    return epochs.size() == 1 ? epochs.getFirst() : NONE;
  }

  @Override
  public long lastUsedEpoch() {
    return directories.all().stream()
        .mapToLong(LogDirectory::lastUsedBrokerEpoch)
        .max()
        .orElse(NONE);
  }

  @Override
  public Set<Uuid> begunRegistrations() {
    long newest = lastUsedEpoch();
    return directories.all().stream()
        .filter(each -> each.lastUsedBrokerEpoch() == newest)
        .flatMap(each -> each.unconfirmedRegistrations().stream())
        .collect(Collectors.toSet());
  }

  @Override
  public Map<Uuid, DirectoryUse> directoriesWithOlderEpoch() {
    long newest = lastUsedEpoch();
    Map<Uuid, DirectoryUse> earlier = new HashMap<>();
    directories
        .byId()
        .forEach((id, each) -> {
          if (each.lastUsedBrokerEpoch() != NONE && each.lastUsedBrokerEpoch() < newest) {
            earlier.put(id, useOf(each));
          }
        });
    return earlier;
  }

  /** Looks up the epochs of a directory's begun registrations in the other directories. */
  private DirectoryUse useOf(LogDirectory directory) {
    Set<Uuid> begun = directory.unconfirmedRegistrations();
    Set<Long> begunEpochs =
        directories.all().stream()
            .flatMap(each -> each.brokerEpochsOf(begun).stream())
            .collect(Collectors.toSet());
    return new DirectoryUse(directory.lastUsedBrokerEpoch(), begun, begunEpochs);
  }

  @Override
  public Set<Uuid> failedDirectories() {
    return directories.failedDirectoryIds();
  }

  @Override
  public List<Uuid> cordonedDirectories() {
    return cordons.get();
  }

  private interface Noting {
    void in(LogDirectory directory) throws IOException;
  }

  private boolean haveAllFailed() {
    return directories.all().stream().allMatch(each -> each.failure().isPresent());
  }

  private void note(Noting noting) throws IOException {
    for (LogDirectory each : directories.all()) {
      try {
        if (each.failure().isEmpty()) {
          noting.in(each);
        }
      } catch (KafkaStorageException e) {
        if (haveAllFailed()) {
          throw e;
        }
      }
    }
    if (haveAllFailed()) {
      // If the broker registered without recording that, its files would later look like an old
      // copy.
      throw new KafkaStorageException("All of them have failed");
    }
  }

  @Override
  public void beginRegistration(Uuid incarnation) throws IOException {
    note(each -> each.beginRegistration(incarnation));
  }

  @Override
  public void recordBrokerEpoch(long epoch) throws IOException {
    note(each -> each.recordBrokerEpoch(epoch));
  }

  @Override
  public Optional<Set<Uuid>> deferredFsyncTopics() {
    Set<Uuid> all = new HashSet<>();
    for (LogDirectory each : directories.all()) {
      Optional<Set<Uuid>> known = each.deferredFsyncTopics();
      if (known.isEmpty()) {
        return known;
      }
      all.addAll(known.get());
    }
    return Optional.of(all);
  }
}
