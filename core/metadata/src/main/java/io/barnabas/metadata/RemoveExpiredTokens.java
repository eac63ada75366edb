package io.barnabas.metadata;

import java.util.List;
import java.util.Optional;

/** Removes the delegation tokens that have expired. The answer is their number. */
public record RemoveExpiredTokens() implements Command<Integer> {
  @Override
  public Decision<Integer> decide(ClusterImage image, long nowMs) {
    List<Fact> facts =
        image.security().delegationTokens().entrySet().stream()
            .filter(entry -> entry.getValue().hasExpired(nowMs))
            .<Fact>map(entry -> new Fact.DelegationTokenChanged(entry.getKey(), Optional.empty()))
            .toList();
    return new Decision<>(facts, facts.size());
  }
}
