package io.barnabas.net;

import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ApiVersionsRequestData;

/** The name and version of a client's library, as its ApiVersions request gives them. */
public record ClientSoftware(String name, String version) {
  /**
   * Stands for a client that has not sent its library's name and version. Older clients never send
   * them.
   */
  public static final ClientSoftware UNKNOWN = new ClientSoftware("unknown", "unknown");

  /**
   * The length at which a library's name or version is cut off, because each open connection keeps
   * both in memory.
   */
  private static final int MAX_CHARACTERS = 100;

  private static final Pattern WORD =
      Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

  /**
   * Extracts the library's name and version from an ApiVersions request of version 3 or newer.
   * Returns empty if Kafka would reject either as invalid.
   */
  public static Optional<ClientSoftware> of(ApiVersionsRequestData request) {
    String name = request.clientSoftwareName();
    String version = request.clientSoftwareVersion();
    return WORD.matcher(name).matches() && WORD.matcher(version).matches()
        ? Optional.of(new ClientSoftware(truncate(name), truncate(version)))
        : Optional.empty();
  }

  private static String truncate(String word) {
    return word.substring(0, Math.min(word.length(), MAX_CHARACTERS));
  }
}
