package io.barnabas.net.server;

import io.barnabas.net.sasl.SaslServers;
import io.barnabas.world.Listener;
import io.barnabas.world.World;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The server sockets that this process has bound. Clients that connect early wait in the operating
 * system's backlog until a {@link ClientServer} accepts them. Thread-safe.
 */
public final class BoundListeners implements Closeable {
  private final List<Bound> all;
  private final List<Bound> nonControllerListeners;

  /** A listener, its name, and how clients authenticate there. */
  record Bound(String name, Listener listener, Optional<SaslServers> sasl) {}

  private BoundListeners(List<Bound> all, int usualCount) {
    this.all = List.copyOf(all);
    nonControllerListeners = this.all.subList(0, usualCount);
  }

  /**
   * Binds the ports of all given listeners. If one fails, closes those already bound.
   *
   * @throws BindException if an address is in use or does not belong to this machine; the message
   *     names it
   */
  public static BoundListeners bind(World world, List<ListenerBinding> bindings)
      throws IOException {
    return bind(world, bindings, List.of());
  }

  /**
   * Binds the ports of all given listeners, including controller listeners that are not advertised
   * to clients. If one fails, closes those already bound.
   *
   * @param ofControllers listeners that are served like the rest, but are not among the {@link
   *     #addresses}
   */
  public static BoundListeners bind(
      World world, List<ListenerBinding> bindings, List<ListenerBinding> ofControllers)
      throws IOException {
    List<Bound> bound = new ArrayList<>();
    boolean done = false;
    try {
      for (ListenerBinding binding :
          Stream.concat(bindings.stream(), ofControllers.stream()).toList()) {
        bound.add(new Bound(binding.name(), listen(world, binding), binding.sasl()));
      }
      done = true;
      return new BoundListeners(bound, bindings.size());
    } finally {
      if (!done) {
        bound.forEach(each -> each.listener().close());
      }
    }
  }

  private static Listener listen(World world, ListenerBinding binding) throws IOException {
    try {
      return binding.network().orElseGet(world::network).listen(binding.address());
    } catch (BindException e) {
      BindException clear =
          new BindException(
              ("The listener %s cannot have the address %s:%s: %s. Name another in listeners, or"
                      + " stop the program that has it.")
                  .formatted(
                      binding.name(),
                      binding.address().getHostString(),
                      binding.address().getPort(),
                      e.getMessage()));
      clear.initCause(e);
      throw clear;
    }
  }

  List<Bound> all() {
    return all;
  }

  /** Returns the bound listeners except the controller listeners. */
  List<Bound> nonControllerListeners() {
    return nonControllerListeners;
  }

  Set<String> controllerListenerNames() {
    return all.stream()
        .skip(nonControllerListeners.size())
        .map(Bound::name)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** The bound addresses with their real ports, in the order of the bindings. */
  public List<InetSocketAddress> addresses() {
    return nonControllerListeners.stream().map(each -> each.listener().localAddress()).toList();
  }

  /** Returns the SASL mechanisms of the named listener, or empty if it does not use SASL. */
  public Optional<SaslServers> sasl(String listener) {
    return nonControllerListeners.stream()
        .filter(each -> each.name().equals(listener))
        .findFirst()
        .flatMap(Bound::sasl);
  }

  /** Closes the ports. Safe to repeat. */
  @Override
  public void close() {
    all.forEach(each -> each.listener().close());
  }
}
