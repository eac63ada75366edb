package io.barnabas.mirror.copy;

import io.barnabas.world.Signal;
import java.net.InetSocketAddress;

/**
 * The source's leader of a partition.
 *
 * @param router is woken when the route fails
 * @param refresh counts the router's metadata requests, so a renewed route differs from the old one
 */
record SourceRoute(InetSocketAddress address, int epoch, Signal router, long refresh) {
  boolean equalsIgnoringRefresh(SourceRoute other) {
    return equals(new SourceRoute(other.address, other.epoch, other.router, refresh));
  }
}
