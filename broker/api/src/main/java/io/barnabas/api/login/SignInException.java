package io.barnabas.api.login;

/** Credentials are malformed or wrong, or were not checked after too many failures. */
public final class SignInException extends RuntimeException {
  private final boolean isLimited;

  SignInException(String sentence, boolean isLimited) {
    super(sentence);
    this.isLimited = isLimited;
  }

  public static SignInException invalid(String sentence) {
    return new SignInException(sentence, false);
  }

  /** Whether the same credentials may pass later. */
  public boolean isLimited() {
    return isLimited;
  }
}
