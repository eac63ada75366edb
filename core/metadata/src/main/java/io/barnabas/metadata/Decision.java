package io.barnabas.metadata;

import java.util.List;

/**
 * A decision of the controller: the metadata records to be proposed, and the response once they are
 * committed.
 */
public record Decision<A>(List<MetadataRecord> records, A response) {
  public Decision {
    records = List.copyOf(records);
  }
}
