package io.barnabas.api.login;

/**
 * Thrown if an HTTP client's credentials are malformed or wrong, or were not checked because of too
 * many recent failures.
 */
public final class SignInException extends RuntimeException {
  private final boolean isLimited;

  SignInException(String sentence, boolean isLimited) {
    super(sentence);
    this.isLimited = isLimited;
  }

  public static SignInException invalid(String sentence) {
    return new SignInException(sentence, false);
  }

  /** Creates the exception for credentials that a failing plug-in could not check. */
  static SignInException unchecked() {
    return new SignInException("The credentials cannot be checked now. Try again.", true);
  }

  /**
   * Returns whether the attempt met the rate limit or a failing plug-in, so that the same
   * credentials may succeed later.
   */
  public boolean isLimited() {
    return isLimited;
  }
}
