package io.barnabas.cli;

/** An argument has a wrong form. The message is one sentence for the user. */
public final class WrongUsageException extends CliException {
  private static final long serialVersionUID = 1L;

  /** Refuses with a sentence. */
  public WrongUsageException(String sentence) {
    super(sentence);
  }
}
