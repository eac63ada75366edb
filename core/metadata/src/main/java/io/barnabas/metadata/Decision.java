package io.barnabas.metadata;

import java.util.List;

/**
 * A decision of the controller: the facts to be proposed, and the answer once they are committed.
 */
public record Decision<A>(List<MetadataRecord> facts, A answer) {
  /** Copies the list. */
  public Decision {
    facts = List.copyOf(facts);
  }
}
