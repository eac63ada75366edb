package io.barnabas.control;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * A decided batch that changes nothing. Its responses wait until the quorum confirms that the image
 * on which they were decided is still the newest, because another controller may have taken over
 * unnoticed.
 */
final class PendingRead extends PendingBatch {
  private volatile Optional<OptionalLong> heard = Optional.empty();

  PendingRead(Decided decided) {
    super(decided);
  }

  /**
   * Records the quorum's response: the newest committed metadata version, or empty if the quorum
   * could not determine it.
   */
  void heard(OptionalLong version) {
    heard = Optional.of(version);
  }

  boolean isHeard() {
    return heard.isPresent();
  }

  /**
   * Returns whether the quorum has not reported the newest metadata version, because it has failed
   * to or has not responded yet.
   */
  boolean isUnknown() {
    return heard.filter(OptionalLong::isPresent).isEmpty();
  }

  /**
   * Returns whether the quorum has confirmed that the image on which the batch was decided is still
   * the newest.
   */
  boolean holds() {
    return heard.filter(each -> each.equals(OptionalLong.of(decided().base()))).isPresent();
  }
}
