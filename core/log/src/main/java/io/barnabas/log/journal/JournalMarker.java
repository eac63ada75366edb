package io.barnabas.log.journal;

import java.io.IOException;

/**
 * The marker of a data directory that has a journal. It prevents releases without a journal from
 * opening the directory, because they would treat the records that only the journal has as lost.
 */
public interface JournalMarker {
  /** What the journal marker states about its data directory. */
  enum State {
    /** The data directory may have a journal. */
    SET,
    /** The data directory has no journal. */
    CLEAR,
    /** The marker gives no information, because it is missing or stays set for another reason. */
    UNKNOWN
  }

  /** A marker that stores nothing, for a data directory that no other release opens. */
  JournalMarker NONE =
      new JournalMarker() {
        @Override
        public void set() {}

        @Override
        public void clear() {}

        @Override
        public State state() {
          return State.UNKNOWN;
        }
      };

  /** Durably sets the marker, before the journal gets its first file. It may already be set. */
  void set() throws IOException;

  /** Clears the marker, after the journal's last file has been removed. */
  void clear() throws IOException;

  /**
   * Reads the marker. It is stored in a file that every data directory has, so a copy over another
   * directory replaces it, although that copy leaves the old journal in place.
   */
  State state() throws IOException;
}
