package io.barnabas.coordinator;

import java.util.Optional;

/**
 * How much more heap the state takes after a command.
 *
 * @param bytes zero or less if the command must not be refused
 * @param isNew whether the command adds a name to the state
 * @param isRefusable false if the growth only counts against later commands
 * @param name whose part of the state grows, if it competes with others for the last bytes
 */
public record HeapGrowth(long bytes, boolean isNew, boolean isRefusable, Optional<String> name) {
  /** For commands that are decided however full the heap is. */
  public static final HeapGrowth NONE = new HeapGrowth(0, false);

  public HeapGrowth(long bytes, boolean isNew) {
    this(bytes, isNew, true);
  }

  public HeapGrowth(long bytes, boolean isNew, boolean isRefusable) {
    this(bytes, isNew, isRefusable, Optional.empty());
  }

  /** The growth of one group or transactional id. */
  public static HeapGrowth of(String name, long bytes, boolean isNew) {
    return new HeapGrowth(bytes, isNew, true, Optional.of(name));
  }
}
