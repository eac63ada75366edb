package io.barnabas.formats.schema;

/** Bounds work by counting it, which gives the same result on every node. Not thread-safe. */
public final class Steps {
  /** Thrown when work has exceeded its budget of steps. */
  public static final class ExhaustedException extends RuntimeException {
    public ExhaustedException() {
      super(null, null, false, false);
    }
  }

  private long left;

  public Steps(long limit) {
    left = limit;
  }

  /** Deducts steps from the budget if enough are left, and returns whether it did. */
  public boolean tryConsume(long steps) {
    boolean fits = steps <= left;
    left -= fits ? steps : 0;
    return fits;
  }

  /**
   * Deducts steps from the budget.
   *
   * @throws ExhaustedException if the budget is exceeded
   */
  public void consume(long steps) {
    left -= steps;
    if (left < 0) {
      throw new ExhaustedException();
    }
  }
}
