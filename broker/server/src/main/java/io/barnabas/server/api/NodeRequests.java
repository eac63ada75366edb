package io.barnabas.server.api;

import io.barnabas.net.ApiHandler;
import io.barnabas.net.peers.Peers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends this node's own requests to brokers, among them itself. Thread-safe; never waits.
 *
 * @param peers the connections to other nodes; empty on a lone node
 * @param here this node's own handler of an API
 */
record NodeRequests(
    ControlContext context,
    Optional<Peers> peers,
    Function<ApiKeys, Optional<ApiHandler<?>>> here) {

  /** The answer of a node; fails if there is none. */
  CompletableFuture<ApiMessage> send(
      int node, ApiKeys api, short version, ApiMessage request, int timeoutMs) {
    if (node == context.nodeId()) {
      return here.apply(api)
          .map(handler -> context.askHere(handler, version, request))
          .orElseGet(() -> unreachable("This node does not serve " + api));
    }
    Optional<InetSocketAddress> address = context.brokerAddress(node);
    if (peers.isEmpty() || address.isEmpty()) {
      return unreachable("The address of node %s is not known".formatted(node));
    }
    try {
      return peers.get().send(address.get(), api, version, request, timeoutMs);
    } catch (UnsupportedVersionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static CompletableFuture<ApiMessage> unreachable(String why) {
    return CompletableFuture.failedFuture(new IOException(why));
  }
}
