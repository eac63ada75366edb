package io.barnabas.admin.world;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.channels.SelectionKey;
import java.util.Map;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** This machine's clock, the JDK's threads, and Kafka's selector. */
enum RealAdminWorld implements AdminWorld {
  INSTANCE;

  @Override
  public Time time() {
    return Time.SYSTEM;
  }

  @Override
  public void start(String name, Runnable body) {
    Thread.ofVirtual().name(name).start(body);
  }

  @Override
  public Sockets sockets(AdminClientConfig config, MemoryPool responses) {
    return new RealSockets(config, responses, new Metrics(), new LogContext());
  }

  private static final class RealSockets extends Selector implements Sockets {
    private final Metrics metrics;

    RealSockets(AdminClientConfig config, MemoryPool responses, Metrics metrics, LogContext log) {
      super(
          NetworkReceive.UNLIMITED,
          NO_IDLE_TIMEOUT_MS,
          metrics,
          Time.SYSTEM,
          "barnabas",
          Map.of(),
          /* metricsPerConnection= */ false,
          /* recordTimePerConnection= */ false,
          ClientUtils.createChannelBuilder(config, Time.SYSTEM, log),
          responses,
          log);
      this.metrics = metrics;
    }

    @Override
    public InetAddress[] resolve(String host) throws UnknownHostException {
      return InetAddress.getAllByName(host);
    }

    /**
     * Returns whether bytes from the node were readable at the last poll. It uses the selection
     * key, because Kafka's client does not report the bytes of a handshake.
     */
    @Override
    public boolean wasReadable(String id) {
      KafkaChannel channel = channel(id);
      if (channel == null) {
        return false;
      }
      SelectionKey key = channel.selectionKey();
      return key.isValid() && key.isReadable();
    }

    @Override
    public void close() {
      super.close();
      metrics.close();
    }
  }
}
