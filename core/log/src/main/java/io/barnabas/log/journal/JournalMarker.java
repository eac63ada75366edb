package io.barnabas.log.journal;

import java.io.IOException;

/**
 * The mark of a directory that has a journal. It keeps releases without journals from opening the
 * directory: they would take the records that only the journal has for lost.
 */
public interface JournalMarker {
  /** What the mark says about the directory. */
  enum State {
    /** The directory may have a journal. */
    SET,
    /** The directory has no journal. */
    CLEAR,
    /** The mark is missing, or stays set for another reason. */
    UNKNOWN
  }

  /** For a directory that no other release opens. */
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

  /** Before the journal has its first file; durably. May be set already. */
  void set() throws IOException;

  /** After the last file is gone. */
  void clear() throws IOException;

  /**
   * Reads the mark. It is in a file that every directory has, so a copy over another directory
   * replaces it, although the copy leaves that directory's journal in place.
   */
  State state() throws IOException;
}
