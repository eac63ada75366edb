package io.barnabas.log.inspect;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kinds of files in a data directory, by their names. */
public enum FileKind {
  /** Record batches. */
  BATCHES("\\d{20}\\.log"),
  /** The positions of some offsets in a segment. */
  OFFSET_INDEX("\\d{20}\\.index"),
  /** The greatest timestamps up to some offsets of a segment. */
  TIME_INDEX("\\d{20}\\.timeindex"),
  /** A segment's aborted transactions. */
  TRANSACTION_INDEX("\\d{20}\\.txnindex"),
  /** The last batch of each producer. */
  PRODUCERS("\\d{20}\\.snapshot"),
  /** The offsets at which leader epochs begin. */
  LEADER_EPOCHS("leader-epoch-checkpoint"),
  /** Offsets by partition. */
  OFFSETS(
      "(recovery-point-offset|log-start-offset|replication-offset|cleaner-offset)-checkpoint"
          + "(\\.copy)?"),
  /** Records that may not be in their partitions' own files yet. */
  JOURNAL("journal\\.[0-9a-f]{16}\\.\\d{1,9}"),
  /** Names and values, such as the id of a directory's topic. */
  PROPERTIES("partition\\.metadata|meta\\.properties");

  private static final int NAME_DIGITS = 20;
  private static final Pattern SEGMENT = Pattern.compile("(\\d{20})\\.[a-z]+");

  private final Pattern name;

  FileKind(String name) {
    this.name = Pattern.compile(name);
  }

  /** The kind of a file; empty if its name fits none. */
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

  /** The offset at the beginning of a file's name, if there is one. */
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
