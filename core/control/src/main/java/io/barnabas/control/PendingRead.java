package io.barnabas.control;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The responses of a batch without changes. They wait until the quorum confirms that the image they
 * were decided on is still the newest. Otherwise another controller has decided since, without this
 * one knowing.
 */
final class PendingRead extends PendingBatch {
  private volatile Optional<OptionalLong> heard = Optional.empty();

  PendingRead(Decided decided) {
    super(decided);
  }

  /** Takes the newest version, or none if the quorum could not state it. */
  void heard(OptionalLong version) {
    heard = Optional.of(version);
  }

  boolean isHeard() {
    return heard.isPresent();
  }

  /** Whether the quorum has not stated a version. */
  boolean isUnknown() {
    return heard.filter(OptionalLong::isPresent).isEmpty();
  }

  /** Whether the image is still the newest. */
  boolean holds() {
    return heard.filter(each -> each.equals(OptionalLong.of(decided().base()))).isPresent();
  }
}
