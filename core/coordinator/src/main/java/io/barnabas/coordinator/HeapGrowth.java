package io.barnabas.coordinator;

import java.util.Optional;

/**
 * How much more heap a coordinator's state takes after a command.
 *
 * @param bytes the growth; a command with zero or less is never refused
 * @param isNew whether the command adds a new name, such as a group or a transactional ID, to the
 *     state
 * @param isRefusable false if the command must be accepted, so that its growth only counts against
 *     later commands
 * @param name the group or transactional ID that grows, if it is subject to rationing when the heap
 *     is nearly full
 */
public record HeapGrowth(long bytes, boolean isNew, boolean isRefusable, Optional<String> name) {
  /** No growth. A command with this value is accepted however full the heap is. */
  public static final HeapGrowth NONE = new HeapGrowth(0, false);

  public HeapGrowth(long bytes, boolean isNew) {
    this(bytes, isNew, true);
  }

  public HeapGrowth(long bytes, boolean isNew, boolean isRefusable) {
    this(bytes, isNew, isRefusable, Optional.empty());
  }

  /** Returns the growth of one group or transactional ID, which may be refused or rationed. */
  public static HeapGrowth of(String name, long bytes, boolean isNew) {
    return new HeapGrowth(bytes, isNew, true, Optional.of(name));
  }
}
