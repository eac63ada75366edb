package io.barnabas.clusters.simulation.tools;

import static java.util.Objects.requireNonNull;

import io.barnabas.admin.world.AdminWorld;
import io.barnabas.world.Connection;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.TransferableChannel;
import org.jspecify.annotations.Nullable;

/** Stands in for Kafka's selector. Each connection has a thread that connects, and then reads. */
final class SimulatedSockets implements AdminWorld.Sockets {
  private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A connection, from before it is made. */
  private static final class Channel {
    @Nullable Connection connection;
  }

  private final World machine;
  private final Signal signal;
  private final Map<String, Channel> channels = new TreeMap<>();

  /** What has happened since the last poll. Each adds to the results of the next. */
  private final List<Runnable> events = new ArrayList<>();

  private final List<String> connected = new ArrayList<>();
  private final Map<String, ChannelState> disconnected = new TreeMap<>();
  private final List<NetworkSend> sends = new ArrayList<>();
  private final List<NetworkReceive> receives = new ArrayList<>();

  SimulatedSockets(World machine) {
    this.machine = machine;
    signal = new Signal(machine);
  }

  /** Only the name counts, which the simulated network resolves. */
  @Override
  public InetAddress[] resolve(String host) throws UnknownHostException {
    return new InetAddress[] {InetAddress.getByAddress(host, new byte[4])};
  }

  @Override
  public void connect(String id, InetSocketAddress address, int sendBytes, int receiveBytes) {
    Channel channel = new Channel();
    channels.put(id, channel);
    var named = InetSocketAddress.createUnresolved(address.getHostString(), address.getPort());
    machine.threads().startVirtual("tool-socket", () -> read(id, channel, named));
  }

  private void read(String id, Channel channel, InetSocketAddress address) {
    try (Connection connection = machine.network().connect(address, CONNECT_NANOS)) {
      channel.connection = connection;
      post(id, channel, () -> connected.add(id));
      while (channels.get(id) == channel) {
        int size = Connection.fill(connection, ByteBuffer.allocate(Integer.BYTES)).getInt();
        ByteBuffer payload = Connection.fill(connection, ByteBuffer.allocate(size));
        post(id, channel, () -> receives.add(new NetworkReceive(id, payload)));
      }
    } catch (IOException e) {
      fail(id, channel);
    }
  }

  private void fail(String id, Channel channel) {
    post(
        id,
        channel,
        () -> {
          // Kafka's client would take a connection that has come and gone for an open one.
          connected.remove(id);
          close(id);
          disconnected.put(id, ChannelState.READY);
        });
  }

  /** The events of a connection that the client has closed meanwhile are dropped. */
  private void post(String id, Channel channel, Runnable event) {
    events.add(() -> {
      if (channels.get(id) == channel) {
        event.run();
      }
    });
    signal.wake();
  }

  @Override
  public void send(NetworkSend send) {
    String id = send.destinationId();
    Channel channel = requireNonNull(channels.get(id));
    post(id, channel, () -> sends.add(send));
    try {
      requireNonNull(channel.connection).write(bytes(send));
    } catch (IOException e) {
      fail(id, channel);
    }
  }

  private static ByteBuffer bytes(NetworkSend send) throws IOException {
    ByteBuffer all = ByteBuffer.allocate(Math.toIntExact(send.size()));
    InvocationHandler collecting =
        (_, method, arguments) -> {
          if (method.getName().equals("hasPendingWrites")) {
            return false;
          }
          int before = all.position();
          Arrays.stream((ByteBuffer[]) arguments[0]).forEach(all::put);
          return (long) all.position() - before;
        };
    Class<?>[] types = {TransferableChannel.class};
    send.writeTo(
        (TransferableChannel) Proxy.newProxyInstance(types[0].getClassLoader(), types, collecting));
    return all.flip();
  }

  @Override
  public void poll(long timeoutMs) {
    connected.clear();
    disconnected.clear();
    sends.clear();
    receives.clear();
    if (events.isEmpty()) {
      boolean _ = signal.pause(TimeUnit.MILLISECONDS.toNanos(timeoutMs));
    }
    while (!events.isEmpty()) {
      events.removeFirst().run();
    }
  }

  @Override
  public void wakeup() {
    signal.wake();
  }

  @Override
  public void close(String id) {
    Channel channel = channels.remove(id);
    if (channel != null && channel.connection != null) {
      channel.connection.close();
    }
  }

  @Override
  public void close() {
    List.copyOf(channels.keySet()).forEach(this::close);
  }

  @Override
  public boolean wasReadable(String id) {
    return receives.stream().anyMatch(receive -> receive.source().equals(id));
  }

  @Override
  public boolean isChannelReady(String id) {
    Channel channel = channels.get(id);
    return channel != null && channel.connection != null;
  }

  @Override
  public List<NetworkSend> completedSends() {
    return sends;
  }

  @Override
  public Collection<NetworkReceive> completedReceives() {
    return receives;
  }

  @Override
  public Map<String, ChannelState> disconnected() {
    return disconnected;
  }

  @Override
  public List<String> connected() {
    return connected;
  }

  @Override
  public void mute(String id) {
    throw new UnsupportedOperationException("clients do not mute");
  }

  @Override
  public void unmute(String id) {
    mute(id);
  }

  @Override
  public void muteAll() {
    mute("");
  }

  @Override
  public void unmuteAll() {
    mute("");
  }
}
