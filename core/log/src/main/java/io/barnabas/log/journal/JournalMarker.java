package io.barnabas.log.journal;

import java.io.IOException;

/**
 * The mark of a directory that has a journal. It keeps releases without journals from opening the
 * directory: they would take the records that only the journal has for lost.
 */
public interface JournalMarker {
  /** For a directory that no other release opens. */
  JournalMarker NONE =
      new JournalMarker() {
        @Override
        public void set() {}

        @Override
        public void clear() {}
      };

  /** Before the journal has its first file; durably. May be set already. */
  void set() throws IOException;

  /** After the last file is gone. */
  void clear() throws IOException;
}
