package io.barnabas.cli;

/** A command cannot do its work. The message is one sentence for the user. */
public sealed class CliException extends RuntimeException permits WrongUsageException {
  private static final long serialVersionUID = 1L;

  /** Refuses with a sentence. */
  public CliException(String sentence) {
    super(sentence);
  }

  /** Refuses with a sentence, and keeps the cause. */
  public CliException(String sentence, Throwable cause) {
    super(sentence, cause);
  }
}
