package io.barnabas.security.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import java.util.List;
import java.util.Optional;

/** Removes the delegation tokens that have expired. The response is their number. */
record RemoveExpiredTokens() implements Command<Integer> {
  @Override
  public Decision<Integer> decide(ClusterImage image, long nowMs) {
    List<MetadataRecord> records =
        image.security().delegationTokens().entrySet().stream()
            .filter(entry -> entry.getValue().hasExpired(nowMs))
            .<MetadataRecord>map(entry ->
                new MetadataRecord.DelegationTokenChanged(entry.getKey(), Optional.empty()))
            .toList();
    return new Decision<>(records, records.size());
  }
}
