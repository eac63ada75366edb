package io.barnabas.quorum;

import java.io.IOException;

/** A change of the quorum's members was refused; nothing changed. */
public final class MembershipException extends IOException {
  public enum Reason {
    /** The node that should be added is already a voter. */
    DUPLICATE_VOTER,
    /** No voter has the given node id and directory id. */
    VOTER_NOT_FOUND,
    /**
     * The change may succeed later: another change is in progress, or the member is unreachable or
     * has not caught up.
     */
    NOT_NOW,
    /** The quorum's size would leave the bounds of one to five voters. */
    BOUNDS
  }

  private final Reason reason;

  /**
   * Creates the exception for a refused change of the quorum's members.
   *
   * @param message one sentence for the operator
   */
  public MembershipException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
