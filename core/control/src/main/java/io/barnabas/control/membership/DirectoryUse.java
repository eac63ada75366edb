package io.barnabas.control.membership;

import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * What one data directory records about its broker's registrations.
 *
 * @param epoch the broker epoch of the last registration that used the directory; -1 if there is
 *     none
 * @param begun the incarnation IDs of the processes that have begun to register since then, without
 *     recording an epoch
 * @param begunEpochs the broker epochs that those processes got, as far as the broker's other
 *     directories have recorded them
 */
public record DirectoryUse(long epoch, Set<Uuid> begun, Set<Long> begunEpochs) {
  public DirectoryUse {
    begun = Set.copyOf(begun);
    begunEpochs = Set.copyOf(begunEpochs);
  }
}
