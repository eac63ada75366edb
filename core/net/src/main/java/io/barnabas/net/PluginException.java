package io.barnabas.net;

/**
 * A plug-in has given no result: it threw, did not return in time, or is not ready. The caller must
 * allow nothing, and should let the client try again. The message is for the operator.
 */
public final class PluginException extends RuntimeException {
  /** Creates the exception without a stack trace, because clients can cause it at a high rate. */
  public PluginException(String reason) {
    super(reason, null, false, false);
  }

  /** Returns the cause as part of a sentence, which begins with the plug-in's name. */
  public String reason() {
    return String.valueOf(getMessage());
  }
}
