package io.barnabas.net;

import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ApiVersionsRequestData;

/** The name and version of a client's library, as its ApiVersions request gives them. */
public record ClientSoftware(String name, String version) {
  /** The client has not named its library. Older clients never do. */
  public static final ClientSoftware UNKNOWN = new ClientSoftware("unknown", "unknown");

  /** Limits the length, because each open connection keeps a name and a version. */
  private static final int MAX_CHARACTERS = 100;

  private static final Pattern WORD =
      Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

  /** Reads a request of version 3 or newer. Empty if Kafka refuses such a name or version. */
  public static Optional<ClientSoftware> of(ApiVersionsRequestData request) {
    String name = request.clientSoftwareName();
    String version = request.clientSoftwareVersion();
    return WORD.matcher(name).matches() && WORD.matcher(version).matches()
        ? Optional.of(new ClientSoftware(beginning(name), beginning(version)))
        : Optional.empty();
  }

  private static String beginning(String word) {
    return word.substring(0, Math.min(word.length(), MAX_CHARACTERS));
  }
}
