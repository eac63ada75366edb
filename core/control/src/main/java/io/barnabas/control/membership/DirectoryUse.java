package io.barnabas.control.membership;

import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * A data directory's notes about its broker's registrations.
 *
 * @param epoch of the last registration that used it; -1 if there is none
 * @param begun the incarnations that have begun to register since then, without an epoch being
 *     noted
 */
public record DirectoryUse(long epoch, Set<Uuid> begun) {
  public DirectoryUse {
    begun = Set.copyOf(begun);
  }
}
