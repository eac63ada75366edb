package io.barnabas.coordinator;

/**
 * How much more heap the state takes after a command.
 *
 * @param bytes zero or less if the command must not be refused
 * @param isNew whether the command adds a group or a transactional id
 */
public record HeapGrowth(long bytes, boolean isNew) {
  /** For commands that are decided however full the heap is. */
  public static final HeapGrowth NONE = new HeapGrowth(0, false);
}
