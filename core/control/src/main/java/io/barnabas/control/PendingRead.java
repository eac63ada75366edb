package io.barnabas.control;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * A decided batch that changes nothing. Its responses wait until the quorum confirms that the image
 * on which they were decided is still the newest, because another controller may have taken over
 * unnoticed.
 */
final class PendingRead extends PendingBatch {
  private volatile Optional<OptionalLong> recordNewestVersion = Optional.empty();

  PendingRead(Decided decided) {
    super(decided);
  }

  /**
   * Records the quorum's response: the newest committed metadata version, or empty if the quorum
   * could not determine it.
   */
  void recordNewestVersion(OptionalLong version) {
    recordNewestVersion = Optional.of(version);
  }

  boolean hasResponse() {
    return recordNewestVersion.isPresent();
  }

  /**
   * Returns whether the quorum has not reported the newest metadata version, because it has failed
   * to or has not responded yet.
   */
  boolean isUnknown() {
    return recordNewestVersion.filter(OptionalLong::isPresent).isEmpty();
  }

  /**
   * Returns whether the quorum has confirmed that the image on which the batch was decided is still
   * the newest.
   */
  boolean isConfirmed() {
    return recordNewestVersion
        .filter(each -> each.equals(OptionalLong.of(decided().baseVersion())))
        .isPresent();
  }
}
