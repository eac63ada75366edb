package io.barnabas.control;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The answers of a batch without changes. They wait until the quorum confirms that the image they
 * were decided on is still the newest. Otherwise another controller has decided since, without this
 * one knowing.
 */
final class PendingRead implements PendingBatch {
  private final long base;
  private final int epoch;
  private final List<ControllerRequest<?>> requests;
  private final Runnable answering;
  private final long beganNanos;
  private volatile Optional<OptionalLong> heard = Optional.empty();

  /**
   * Has no confirmation yet.
   *
   * @param base the version of the image that the batch was decided on
   */
  PendingRead(
      long base,
      int epoch,
      List<ControllerRequest<?>> requests,
      Runnable answering,
      long beganNanos) {
    this.base = base;
    this.epoch = epoch;
    this.requests = List.copyOf(requests);
    this.answering = answering;
    this.beganNanos = beganNanos;
  }

  @Override
  public List<ControllerRequest<?>> requests() {
    return requests;
  }

  @Override
  public int epoch() {
    return epoch;
  }

  @Override
  public long beganNanos() {
    return beganNanos;
  }

  void answer() {
    answering.run();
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
    return heard.filter(each -> each.equals(OptionalLong.of(base))).isPresent();
  }
}
