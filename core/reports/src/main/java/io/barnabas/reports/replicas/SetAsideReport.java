package io.barnabas.reports.replicas;

import java.util.List;
import java.util.Optional;

/**
 * The folders that a node has set aside, without those of topics that the caller may not describe.
 *
 * @param total the number of folders
 * @param bytes the total size of all of them
 * @param newest at most {@link #MAX_FOLDERS} of them, the newest first
 * @param losses those folders that represent a loss which no operator has accepted; empty from
 *     earlier releases
 */
public record SetAsideReport(int total, long bytes, List<Folder> newest, Optional<Losses> losses) {
  public static final int MAX_FOLDERS = 5;

  /**
   * One folder of set-aside files. Its path and its reason need Describe on the cluster.
   *
   * @param partition such as {@code words-0}; empty for the files of a journal
   * @param reason why the files were set aside, as sentences on one line
   */
  public record Folder(
      Optional<String> partition,
      long timeMs,
      long bytes,
      Optional<String> path,
      Optional<String> reason) {}
}
