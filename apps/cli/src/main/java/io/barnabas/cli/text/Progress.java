package io.barnabas.cli.text;

import io.barnabas.admin.units.Amounts;
import java.io.PrintStream;

/**
 * Shows the progress of long work in one line on standard error, which it overwrites again and
 * again. Shows nothing unless standard error is a terminal. Not thread-safe.
 */
public final class Progress {
  private static final long PAUSE_NANOS = 200_000_000;
  private static final int RECORDS_PER_CLOCK_CHECK = 256;

  /** The launcher sets these system properties for the streams that are terminals. */
  private static final String ERR_IS_TERMINAL = "barnabas.stderr.terminal";

  private static final String OUT_IS_TERMINAL = "barnabas.stdout.terminal";

  private final PrintStream err;
  private final boolean isShown;
  private final long startNanos = System.nanoTime();
  private long shownNanos = startNanos;
  private boolean hasShown;
  private long records;
  private long bytes;

  private Progress(PrintStream err, boolean isShown) {
    this.err = err;
    this.isShown = isShown;
  }

  /** Progress on standard error. It is invisible unless standard error is a terminal. */
  public static Progress onTerminal() {
    return new Progress(System.err, isErrTerminal());
  }

  /**
   * Creates a progress line on standard error that is shown only if standard error is a terminal
   * and standard output is not, so that it does not mix with printed records.
   */
  public static Progress unlessOutputIsTerminal() {
    return new Progress(System.err, isErrTerminal() && !isOutTerminal());
  }

  static boolean isErrTerminal() {
    return Boolean.getBoolean(ERR_IS_TERMINAL);
  }

  static boolean isOutTerminal() {
    return Boolean.getBoolean(OUT_IS_TERMINAL);
  }

  public void add(long recordBytes) {
    records++;
    bytes += recordBytes;
    if (isShown && records % RECORDS_PER_CLOCK_CHECK == 0) {
      show();
    }
  }

  private void show() {
    long now = System.nanoTime();
    if (now - shownNanos >= PAUSE_NANOS) {
      shownNanos = now;
      hasShown = true;
      err.print("\r\033[K" + this);
      err.flush();
    }
  }

  /** Erases the progress line from the terminal. */
  public void eraseLine() {
    if (hasShown) {
      hasShown = false;
      err.print("\r\033[K");
      err.flush();
    }
  }

  public long records() {
    return records;
  }

  /** Returns the total size of the records counted so far, in bytes. */
  public long bytes() {
    return bytes;
  }

  public long elapsedNanos() {
    return System.nanoTime() - startNanos;
  }

  /** Formats the totals and the elapsed time, such as {@code 1,000 records (1.2 MiB) in 0.42 s}. */
  @Override
  public String toString() {
    return "%s (%s) in %s"
        .formatted(
            Amounts.count(records, "record"),
            Amounts.bytes(bytes),
            Amounts.seconds(elapsedNanos()));
  }
}
