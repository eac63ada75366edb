package io.barnabas.net.sasl;

import io.barnabas.world.Printable;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The common causes of a failure in Kerberos, each with its explanation. They are recognized by the
 * error codes of RFC 4120 in the JDK's messages, because the exception that has the code is not
 * part of its API.
 */
public enum KerberosFailure {
  CLOCK_SKEW(
      "\\(37\\)",
      "the clocks of the client, the node and the KDC differ too much, so synchronize them"),
  NOT_YET_VALID(
      "\\((21|33)\\)", "the ticket is not valid yet, so check that the clocks are synchronized"),
  REPLAY("\\(34\\)", "the same Kerberos message was received before"),
  EXPIRED("\\(32\\)", "the ticket has expired"),
  UNKNOWN_CLIENT("\\(6\\)", "the KDC does not know the principal"),
  UNKNOWN_SERVICE(
      "\\(7\\)",
      "the KDC has no principal SERVICE/HOST for that node, so check sasl.kerberos.service.name and"
          + " the node's host name"),
  LOCKED("\\((18|23)\\)", "the KDC has locked the principal, or its password has expired"),
  WRONG_KEY(
      "\\((24|31|41|44)\\)|Checksum failed|Cannot find key of appropriate type",
      "the keytab does not have the key that the KDC has for the principal, so export it again"),
  NO_CREDENTIALS(
      "Unable to obtain (password|Principal Name)|being asked for a password|any Kerberos tgt",
      "neither a keytab nor a ticket cache has valid credentials for the principal"),
  NO_REALM(
      "Cannot locate (default realm|KDC)|Cannot get kdc for realm",
      "the Kerberos configuration names no KDC for the realm, so check /etc/krb5.conf or the Java"
          + " option java.security.krb5.conf"),
  KDC_UNREACHABLE("\\(29\\)|java\\.net\\.\\w+Exception|Cannot get a KDC reply", "no KDC responds");

  private static final int MAX_CAUSES = 10;
  private static final int MAX_DETAIL_CHARACTERS = 150;

  private final Pattern signs;
  private final String explanation;

  KerberosFailure(String signs, String explanation) {
    this.signs = Pattern.compile(signs);
    this.explanation = explanation;
  }

  /** Returns whether the JDK's Kerberos has thrown the exception or one of its causes. */
  public static boolean isFromKerberos(Throwable failure) {
    return causes(failure)
        .flatMap(cause -> Arrays.stream(cause.getStackTrace()).limit(1))
        .anyMatch(frame -> frame.getClassName().toLowerCase(Locale.ROOT).contains("krb5"));
  }

  /** Returns the cause of an exception from Kerberos, or empty if it is not a common one. */
  public static Optional<KerberosFailure> of(Throwable failure) {
    String messages = causes(failure).map(Throwable::toString).collect(Collectors.joining("\n"));
    return Arrays.stream(values()).filter(each -> each.signs.matcher(messages).find()).findFirst();
  }

  /** Explains an exception from Kerberos in part of a sentence, followed by the JDK's own words. */
  public static String explain(Throwable failure) {
    // A KrbException has the error code, and its own cause may be only a failed attempt to parse.
    Throwable telling =
        causes(failure)
            .filter(cause -> cause.getClass().getName().startsWith("sun.security.krb5."))
            .findFirst()
            .orElse(causes(failure).toList().getLast());
    String detail = Objects.requireNonNullElse(telling.getMessage(), telling.toString());
    String printable = Printable.line(detail.strip(), MAX_DETAIL_CHARACTERS);
    return of(failure).map(known -> known.explanation + " [" + printable + "]").orElse(printable);
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }

  /** Whether the next attempt may succeed without any correction. */
  boolean isTemporary() {
    return this == REPLAY || this == NOT_YET_VALID || this == KDC_UNREACHABLE;
  }
}
