package io.barnabas.formats.schema;

/** Bounds work by counting it, which gives the same result on every node. Not thread-safe. */
public final class Steps {
  /** The work has taken all its steps. */
  public static final class ExhaustedException extends RuntimeException {
    public ExhaustedException() {
      super(null, null, false, false);
    }
  }

  private long left;

  public Steps(long limit) {
    left = limit;
  }

  /** Counts work if it is within the limit. */
  public boolean tryTake(long steps) {
    boolean fits = steps <= left;
    left -= fits ? steps : 0;
    return fits;
  }

  /**
   * Counts work.
   *
   * @throws ExhaustedException past the limit
   */
  public void take(long steps) {
    left -= steps;
    if (left < 0) {
      throw new ExhaustedException();
    }
  }
}
