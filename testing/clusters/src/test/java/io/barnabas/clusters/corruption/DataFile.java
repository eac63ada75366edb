package io.barnabas.clusters.corruption;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/** The kinds of files and folders in a data directory. Those of partitions are of t-0. */
enum DataFile {
  FIRST_SEGMENT("t-0/\\d+\\.log"),
  MIDDLE_SEGMENT("t-0/\\d+\\.log"),
  LAST_SEGMENT("t-0/\\d+\\.log"),
  OFFSET_INDEX("t-0/\\d+\\.index"),
  TIME_INDEX("t-0/\\d+\\.timeindex"),
  INDEX_CHECKSUMS("t-0/\\d+\\.checksums"),
  TRANSACTION_INDEX("t-0/\\d+\\.txnindex"),
  TRANSACTION_CHECKPOINT("t-0/transaction-index-checkpoint"),
  PRODUCER_SNAPSHOT("t-0/\\d+\\.snapshot"),
  PRODUCER_TIMES("t-0/producer-times"),
  LEADER_EPOCHS("t-0/leader-epoch-checkpoint"),
  PARTITION_METADATA("t-0/partition\\.metadata"),
  RECOVERY_POINTS("recovery-point-offset-checkpoint"),
  HIGH_WATERMARKS("replication-offset-checkpoint"),
  LOG_STARTS("log-start-offset-checkpoint"),
  LOG_STARTS_COPY("log-start-offset-checkpoint\\.copy"),
  CLEANER_OFFSETS("cleaner-offset-checkpoint"),
  UNFORCED_TOPICS("unforced-topics"),
  JOURNAL("journal\\.\\w+\\.\\d+"),
  JOURNAL_CHECKPOINT("write-ahead-checkpoint"),
  IDENTITY("meta\\.properties"),
  BROKER_EPOCH("broker\\.epoch"),
  CLEAN_STOP("\\.kafka_cleanshutdown"),
  STAMP("stamp\\.\\w+"),
  RESERVE("reserve"),
  LOCK("\\.lock"),
  METADATA_FILE("quorum/.+"),
  METADATA_FOLDER("quorum"),
  PARTITION_FOLDER("t-0"),
  DATA_DIRECTORY(""),
  SEEN_METADATA("seen-metadata");

  static final Path DATA = Path.of("/data");

  private final String pattern;

  DataFile(String pattern) {
    this.pattern = pattern;
  }

  /** The paths of this kind on a node with these files, which are in the order of their names. */
  List<Path> among(Collection<Path> files) {
    List<Path> all =
        files.stream().filter(file -> DATA.relativize(file).toString().matches(pattern)).toList();
    return switch (this) {
      case FIRST_SEGMENT -> all.subList(0, 1);
      case MIDDLE_SEGMENT -> all.subList(1, all.size() - 1);
      case LAST_SEGMENT -> all.subList(all.size() - 1, all.size());
      case METADATA_FOLDER, PARTITION_FOLDER, DATA_DIRECTORY ->
          files.stream().anyMatch(file -> file.startsWith(DATA.resolve(pattern)))
              ? List.of(DATA.resolve(pattern))
              : List.of();
      default -> all;
    };
  }

  /** Whether damage to such a file or folder can make records unreadable. */
  boolean hasRecords() {
    return switch (this) {
      case FIRST_SEGMENT, MIDDLE_SEGMENT, LAST_SEGMENT, PARTITION_FOLDER, DATA_DIRECTORY -> true;
      default -> false;
    };
  }

  /** Whether a file is of a kind here, is on its way to or from being one, or is another log's. */
  static boolean covers(Path file) {
    String name = DATA.relativize(file).toString();
    return name.matches(".*\\.(deleted|tmp)|(?!t-0/).*-\\d+/.*")
        || Arrays.stream(values()).anyMatch(kind -> name.matches(kind.pattern));
  }
}
