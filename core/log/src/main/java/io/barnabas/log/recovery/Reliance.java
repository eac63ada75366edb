package io.barnabas.log.recovery;

/** How far an election would rely on a replica's records, by the ISR and the ELR. */
public enum Reliance {
  /** No other intact replica is known to have all acknowledged records. */
  SOLE,
  /** The replica should have all acknowledged records, and so should another one. */
  SHARED,
  /** The replica is neither in the ISR nor in the ELR. */
  NONE
}
