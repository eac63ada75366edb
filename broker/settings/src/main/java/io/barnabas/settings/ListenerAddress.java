package io.barnabas.settings;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;

/**
 * An address that a node listens on or advertises.
 *
 * @param name the listener's name, in capitals
 * @param host a host name or IP address; empty for all interfaces
 * @param port 0 for any free port
 */
public record ListenerAddress(String name, String host, int port) {
  private static final Pattern FORM =
      Pattern.compile("([A-Za-z0-9_-]+)://(?:\\[([0-9A-Fa-f:.%]+)]|([^:/\\[\\]]*)):([0-9]{1,5})");

  private static final int MAX_PORT = 65_535;

  /**
   * Parses {@code NAME://host:port}, ignoring surrounding blanks. Returns empty if the text has
   * another form.
   */
  public static Optional<ListenerAddress> parse(String text) {
    Matcher matcher = FORM.matcher(text.trim());
    if (!matcher.matches()) {
      return Optional.empty();
    }
    int port = Integer.parseInt(matcher.group(4));
    if (port > MAX_PORT) {
      return Optional.empty();
    }
    String host = matcher.group(2) == null ? matcher.group(3) : matcher.group(2);
    return Optional.of(new ListenerAddress(matcher.group(1).toUpperCase(Locale.ROOT), host, port));
  }

  /**
   * Throws a {@link ConfigException} unless a setting is empty or the address of an HTTP listener.
   */
  public static void checkHttp(String name, String value) {
    if (!value.isBlank() && parse(value).filter(each -> each.name().matches("HTTPS?")).isEmpty()) {
      throw new ConfigException(name, value, "Value must be like http://127.0.0.1:9404, or empty");
    }
  }

  /**
   * Whether the host stands for all addresses of the machine. Clients cannot connect to such a
   * host.
   */
  public boolean isAnyAddress() {
    return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
  }

  @Override
  public String toString() {
    return name + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
