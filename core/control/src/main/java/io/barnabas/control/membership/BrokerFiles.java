package io.barnabas.control.membership;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/** The notes in a broker's data directories about its registrations. */
public interface BrokerFiles {
  /** The epoch of the broker that stopped cleanly with these files; -1 if none did. */
  long leftWithEpoch();

  /** The epoch of the broker that used the files last; -1 if none did. */
  long usedWithEpoch();

  /**
   * The incarnations that have begun to register since then, without these files noting an epoch.
   */
  Set<Uuid> begunRegistrations();

  /** The data directories that were last used with an earlier epoch than the others. */
  Map<Uuid, DirectoryUse> usedEarlier();

  /** The data directories that were restored from a backup. */
  RestoredFiles restored();

  /** The data directories that take no new replicas, by the present settings. */
  List<Uuid> cordoned();

  /**
   * Notes that this incarnation begins to register. Called before its first registration; as
   * durable as {@link #useWithEpoch}.
   *
   * @throws IOException if the files cannot be written
   */
  void beginRegistration(Uuid incarnation) throws IOException;

  /** The topics that may have lost acknowledged records in a crash; empty if any topic may. */
  Optional<Set<Uuid>> deferredFsyncTopics();

  /**
   * Notes that a broker with this epoch uses the files from now on. Survives a power loss. May wait
   * for the disk.
   *
   * @throws IOException if the files cannot be written
   */
  void useWithEpoch(long epoch) throws IOException;

  /** The directories that have failed since the start. They take no notes. */
  Set<Uuid> failed();
}
