package io.barnabas.log.recovery;

/**
 * How much a leader election would rely on a replica's records, according to the ISR and the ELR.
 */
public enum Reliance {
  /**
   * The replica is in the ISR or the ELR, and no other intact replica is known to have all
   * acknowledged records.
   */
  SOLE,
  /** The replica should have all acknowledged records, and so should another intact replica. */
  SHARED,
  /** The replica is neither in the ISR nor in the ELR. */
  NONE
}
