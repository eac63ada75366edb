package io.barnabas.net.tls;

/**
 * Recognises the PROXY protocol, with which a load balancer sends the client's address before the
 * client's first byte. Listeners do not support it, with or without TLS, and log it as the reason
 * for closing the connection.
 */
public final class ProxyProtocol {
  public static final String REASON =
      "it began with a header of the PROXY protocol, which is not supported: turn that off in the"
          + " load balancer";

  /** The first four bytes of a PROXY protocol header of version 1: the letters "PROX". */
  private static final int VERSION_1_START = 0x50524f58;

  /** The first four bytes of a PROXY protocol header of version 2: CR, LF, CR, LF. */
  private static final int VERSION_2_START = 0x0d0a0d0a;

  private ProxyProtocol() {}

  /** Whether a header of version 1 or 2 begins with these four bytes. */
  public static boolean beginsWith(int firstBytes) {
    return firstBytes == VERSION_1_START || firstBytes == VERSION_2_START;
  }
}
