package io.barnabas.coordinator;

/**
 * How much more heap the state takes after a command.
 *
 * @param bytes zero or less if the command must not be refused
 * @param isNew whether the command adds a group or a transactional id
 * @param isRefusable false if the growth only counts against later commands
 */
public record HeapGrowth(long bytes, boolean isNew, boolean isRefusable) {
  /** For commands that are decided however full the heap is. */
  public static final HeapGrowth NONE = new HeapGrowth(0, false);

  public HeapGrowth(long bytes, boolean isNew) {
    this(bytes, isNew, true);
  }
}
