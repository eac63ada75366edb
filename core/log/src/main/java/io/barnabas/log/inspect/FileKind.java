package io.barnabas.log.inspect;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kinds of files in a data directory, which are recognized by their names. */
public enum FileKind {
  /** A segment file, which holds record batches. */
  BATCHES("\\d{20}\\.log"),
  /** An offset index, which maps some offsets to positions in a segment. */
  OFFSET_INDEX("\\d{20}\\.index"),
  /** A time index, which has the greatest timestamp up to certain offsets of a segment. */
  TIME_INDEX("\\d{20}\\.timeindex"),
  /** A transaction index, which lists a segment's aborted transactions. */
  TRANSACTION_INDEX("\\d{20}\\.txnindex"),
  /** A producer snapshot, which has the state of each producer at an offset. */
  PRODUCERS("\\d{20}\\.snapshot"),
  /** A leader epoch checkpoint, which has the offsets at which leader epochs begin. */
  LEADER_EPOCHS("leader-epoch-checkpoint"),
  /** A data directory's checkpoint with one offset for each partition. */
  OFFSETS(
      "(recovery-point-offset|log-start-offset|replication-offset|cleaner-offset)-checkpoint"
          + "(\\.copy)?"),
  /** A journal file, which has records that may not be durable in their segments yet. */
  JOURNAL("journal\\.[0-9a-f]{16}\\.\\d{1,9}"),
  /** A file of names and values, such as a partition's topic ID or the cluster ID. */
  PROPERTIES("partition\\.metadata|meta\\.properties");

  private static final int NAME_DIGITS = 20;
  private static final Pattern SEGMENT = Pattern.compile("(\\d{20})\\.[a-z]+");

  private final Pattern name;

  FileKind(String name) {
    this.name = Pattern.compile(name);
  }

  /** Returns the kind of a file according to its name, or empty if the name matches no kind. */
  public static Optional<FileKind> of(Path file) {
    String name = String.valueOf(file.getFileName());
    return Arrays.stream(values()).filter(kind -> kind.name.matcher(name).matches()).findFirst();
  }

  public boolean isOfSegment() {
    return switch (this) {
      case BATCHES, OFFSET_INDEX, TIME_INDEX, TRANSACTION_INDEX -> true;
      case PRODUCERS, LEADER_EPOCHS, OFFSETS, JOURNAL, PROPERTIES -> false;
    };
  }

  /**
   * Returns the offset that a segment, index or snapshot file is named after. Empty for any other
   * file name.
   */
  public static OptionalLong baseOffset(Path file) {
    Matcher matcher = SEGMENT.matcher(String.valueOf(file.getFileName()));
    if (!matcher.matches()) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(Long.parseLong(matcher.group(1), 0, NAME_DIGITS, 10));
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }
}
