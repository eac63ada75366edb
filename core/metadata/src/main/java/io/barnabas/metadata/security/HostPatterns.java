package io.barnabas.metadata.security;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * Validates and matches the hosts, IP addresses and CIDR ranges in ACLs and quotas. No DNS lookup
 * is made.
 */
public final class HostPatterns {
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}");

  /**
   * Four decimal numbers without leading zeros. The JDK also reads 10.1 and 010.0.0.1, whose
   * meanings differ between programs.
   */
  private static final Pattern IPV4 = Pattern.compile("((0|[1-9][0-9]*)[.]){3}(0|[1-9][0-9]*)");

  private static final String ALL = "*";

  private static final int IPV4_BITS = 32;
  private static final int IPV6_BITS = 128;

  private HostPatterns() {}

  /** Returns whether the text is an IP address or a syntactically valid host name. */
  static boolean isAddressOrHost(String text) {
    return isAddress(text) || (HOST.matcher(text).matches() && !text.contains(".."));
  }

  private static boolean isAddress(String text) {
    return canonical(text).isPresent();
  }

  /**
   * Returns an IP address as a node prints the addresses of its clients, such as 0:0:0:0:0:0:0:1
   * for ::1; empty if the text is no address. The zone of an IPv6 address is kept as it is.
   */
  public static Optional<String> canonical(String text) {
    if (text.indexOf(':') < 0 && !IPV4.matcher(text).matches()) {
      return Optional.empty();
    }
    String address = withoutZone(text);
    try {
      return Optional.of(
          InetAddress.ofLiteral(address).getHostAddress() + text.substring(address.length()));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Removes a zone such as %eth0, which the JDK would look up among the machine's interfaces. */
  private static String withoutZone(String address) {
    int percent = address.indexOf('%');
    return percent < 0 ? address : address.substring(0, percent);
  }

  /**
   * Returns whether the host of an ACL is *, an IP address or a range, and so can match clients.
   */
  public static boolean isWellFormed(String host) {
    String address = host.split("/", 2)[0];
    return host.equals(ALL) || (isAddress(address) && includes(host, canonical(address).get()));
  }

  /**
   * Validates the host of an ACL. Any non-empty text is accepted, but a text with a slash must be a
   * valid CIDR range.
   *
   * @throws InvalidRequestException with a message for the client
   */
  public static void validate(String host) {
    if (host.isEmpty()) {
      throw new InvalidRequestException("Host pattern cannot be null or empty");
    }
    int slash = host.indexOf('/');
    if (slash < 0) {
      return;
    }
    try {
      boolean isIpv4 = InetAddress.ofLiteral(host.substring(0, slash)) instanceof Inet4Address;
      int most = isIpv4 ? IPV4_BITS : IPV6_BITS;
      int bits = Integer.parseInt(host.substring(slash + 1));
      if (bits < 0 || bits > most) {
        throw invalid(host, "Value [%s] not in range [0,%s]".formatted(bits, most));
      }
    } catch (NumberFormatException e) {
      throw invalid(host, "the length of the prefix is not a number");
    } catch (IllegalArgumentException e) {
      throw invalid(host, "not an address");
    }
  }

  /**
   * Returns whether the host of an ACL matches a client's address.
   *
   * @param host * for all, an address, or a range such as 10.0.0.0/8
   * @param address the client's IP address, in its {@link #canonical} form
   */
  public static boolean includes(String host, String address) {
    return host.equals(ALL)
        || host.equals(address)
        || isInRange(host, address)
        || isOtherSpelling(host, address);
  }

  /**
   * Only an IPv6 address has several spellings, so other hosts are not parsed for each request. A
   * host without a zone matches its address in every zone.
   */
  private static boolean isOtherSpelling(String host, String address) {
    return host.indexOf(':') >= 0
        && canonical(host)
            .filter(it -> it.equals(address) || it.equals(withoutZone(address)))
            .isPresent();
  }

  private static boolean isInRange(String range, String address) {
    int slash = range.indexOf('/');
    if (slash < 0) {
      return false;
    }
    try {
      byte[] begin = InetAddress.ofLiteral(range.substring(0, slash)).getAddress();
      byte[] asked = InetAddress.ofLiteral(withoutZone(address)).getAddress();
      int bits = Integer.parseInt(range.substring(slash + 1));
      return begin.length == asked.length
          && bits >= 0
          && bits <= Byte.SIZE * begin.length
          && hasSameBits(begin, asked, bits);
    } catch (IllegalArgumentException e) {
      // A rule may have any text as its host.
      return false;
    }
  }

  private static boolean hasSameBits(byte[] one, byte[] other, int bits) {
    for (int bit = 0; bit < bits; bit++) {
      int mask = 1 << (Byte.SIZE - 1 - bit % Byte.SIZE);
      if (((one[bit / Byte.SIZE] ^ other[bit / Byte.SIZE]) & mask) != 0) {
        return false;
      }
    }
    return true;
  }

  private static InvalidRequestException invalid(String host, String reason) {
    return new InvalidRequestException("Invalid CIDR notation '%s': %s".formatted(host, reason));
  }
}
