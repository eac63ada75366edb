package io.barnabas.net.peers;

import io.barnabas.net.sasl.SaslIdentity;
import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.Network;
import io.barnabas.world.Printable;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates with SASL on each new connection to another node, before returning it. */
public final class SaslNetwork implements Network {
  private static final Logger LOG = LoggerFactory.getLogger(SaslNetwork.class);

  /**
   * The version in which SASL requests are sent: the first whose response includes the session's
   * lifetime.
   */
  private static final short VERSION = 1;

  private static final int MAX_REASON_CHARACTERS = 500;
  private static final int MAX_ADDRESSES = 1_000;
  private static final String CLIENT_ID = "barnabas-login";

  private final World world;
  private final Network network;
  private final SaslIdentity user;

  /**
   * The reason for the last failed authentication at each address, so that a repeated reason is
   * logged only once.
   */
  private final Map<String, String> refusals = new ConcurrentHashMap<>();

  /**
   * Wraps a network, such as one with TLS, so that each new connection authenticates as the given
   * user.
   */
  public SaslNetwork(World world, Network network, SaslIdentity user) {
    this.world = world;
    this.network = network;
    this.user = user;
  }

  @Override
  public Listener listen(InetSocketAddress local) throws IOException {
    return network.listen(local);
  }

  @Override
  public List<InetAddress> addresses(String host) throws UnknownHostException {
    return network.addresses(host);
  }

  @Override
  public Connection connect(InetSocketAddress remote, long timeoutNanos) throws IOException {
    long begin = world.clock().nanoTime();
    Connection open = network.connect(remote, timeoutNanos);
    long leftNanos = timeoutNanos - (world.clock().nanoTime() - begin);
    Clock.Timer timer = world.clock().schedule(Math.max(0, leftNanos), open::close);
    String address = remote.getHostString() + ":" + remote.getPort();
    boolean done = false;
    try {
      SaslIdentity.Started started = user.startAuthentication(remote.getHostString(), leftNanos);
      long lifetimeNanos = TimeUnit.MILLISECONDS.toNanos(authenticate(open, started));
      done = true;
      refusals.remove(address);
      // The connection is retired after half the session's lifetime, so that a new one is open
      // before the session expires.
      return lifetimeNanos <= 0
          ? open
          : new AuthenticatedConnection(open, world.clock().nanoTime() + lifetimeNanos / 2);
    } catch (SaslException e) {
      logFailureOnce(
          address, Printable.line(String.valueOf(e.getMessage()), MAX_REASON_CHARACTERS));
      throw e;
    } finally {
      timer.cancel();
      if (!done) {
        open.close();
      }
    }
  }

  private void logFailureOnce(String address, String why) {
    if (refusals.size() >= MAX_ADDRESSES) {
      refusals.clear();
    }
    if (!why.equals(refusals.put(address, why))) {
      LOG.warn("The node cannot authenticate to {} as {}: {}.", address, user.name(), why);
    }
  }

  /**
   * Runs the SASL exchange on a new connection. Returns the session's lifetime in milliseconds, or
   * 0 if it never expires.
   */
  private long authenticate(Connection open, SaslIdentity.Started started) throws IOException {
    SaslClient client = started.client();
    SaslHandshakeRequestData handshake =
        new SaslHandshakeRequestData().setMechanism(user.mechanism());
    SaslHandshakeResponseData begun =
        (SaslHandshakeResponseData)
            FirstRequests.sendAndReceive(
                open, PeerExchange.of(ApiKeys.SASL_HANDSHAKE, VERSION, CLIENT_ID, handshake));
    if (begun.errorCode() != Errors.NONE.code()) {
      throw new SaslException(
          "%s; it takes %s"
              .formatted(
                  Errors.forCode(begun.errorCode()).message(),
                  String.join(", ", begun.mechanisms())));
    }
    SaslAuthenticateResponseData response = send(open, started.firstToken());
    while (!client.isComplete()) {
      byte[] token = client.evaluateChallenge(response.authBytes());
      // With GSSAPI, the client completes with a token that the server still needs.
      if (token != null) {
        response = send(open, token);
      }
    }
    return response.sessionLifetimeMs();
  }

  private static SaslAuthenticateResponseData send(Connection open, byte[] token)
      throws IOException {
    SaslAuthenticateRequestData request = new SaslAuthenticateRequestData().setAuthBytes(token);
    SaslAuthenticateResponseData response =
        (SaslAuthenticateResponseData)
            FirstRequests.sendAndReceive(
                open, PeerExchange.of(ApiKeys.SASL_AUTHENTICATE, VERSION, CLIENT_ID, request));
    if (response.errorCode() != Errors.NONE.code()) {
      throw new SaslException(String.valueOf(response.errorMessage()));
    }
    return response;
  }
}
