package io.barnabas.control.membership;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Reads and writes what a broker's data directories record about its registrations, by which the
 * controller detects crashes and old copies of the directories.
 */
public interface BrokerFiles {
  /** Returns the broker epoch at the last shutdown if that shutdown was clean, and otherwise -1. */
  long cleanShutdownEpoch();

  /**
   * Returns the epoch of the last broker registration that used the data directories, or -1 if none
   * did.
   */
  long lastUsedEpoch();

  /**
   * Returns the incarnation IDs of the broker processes that have begun to register since the data
   * directories last recorded a broker epoch.
   */
  Set<Uuid> begunRegistrations();

  /**
   * Returns the data directories whose last recorded broker epoch is lower than that of the
   * broker's other directories, by directory ID.
   */
  Map<Uuid, DirectoryUse> directoriesWithOlderEpoch();

  /** Returns the record of which data directories were restored from a backup. */
  RestoredFiles restored();

  /**
   * Returns the IDs of the data directories that the current settings cordon, so that they get no
   * new replicas.
   */
  List<Uuid> cordonedDirectories();

  /**
   * Durably records in the data directories that this broker process is about to register. Called
   * before its first registration.
   *
   * @throws IOException if the files cannot be written
   */
  void beginRegistration(Uuid incarnation) throws IOException;

  /**
   * Returns the topics whose fsync was deferred, so that a crash may have lost their acknowledged
   * records. An empty Optional means that this may apply to any topic.
   */
  Optional<Set<Uuid>> deferredFsyncTopics();

  /**
   * Durably records in the data directories that a broker with this epoch uses them from now on.
   * May block on the disk.
   *
   * @throws IOException if the files cannot be written
   */
  void recordBrokerEpoch(long epoch) throws IOException;

  /**
   * Returns the IDs of the data directories that have failed since the node started. Registrations
   * are not recorded in them.
   */
  Set<Uuid> failedDirectories();
}
