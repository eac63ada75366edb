package io.barnabas.cluster.telemetry;

import io.barnabas.net.Call;
import io.barnabas.net.ClientSoftware;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * The identity of a client that sends telemetry requests, against which subscriptions are matched.
 *
 * @param instanceId unique among all clients; a client keeps it for as long as it runs
 * @param clientId the {@code client.id} that the application has set
 */
public record PushingClient(
    Uuid instanceId, String clientId, ClientSoftware software, InetSocketAddress address) {
  public static PushingClient of(Uuid instanceId, Call call) {
    return new PushingClient(
        instanceId, call.clientId(), call.client().software(), call.client().remoteAddress());
  }

  /** Whether each pattern matches its attribute. The keys are Kafka's names of the attributes. */
  boolean matches(Map<String, Pattern> patterns) {
    return patterns.entrySet().stream()
        .allMatch(each -> each.getValue().matcher(attribute(each.getKey())).matches());
  }

  private String attribute(String name) {
    return switch (name) {
      case "client_instance_id" -> instanceId.toString();
      case "client_id" -> clientId;
      case "client_software_name" -> software.name();
      case "client_software_version" -> software.version();
      case "client_source_address" -> host();
      case "client_source_port" -> Integer.toString(address.getPort());
      default -> throw new IllegalArgumentException("No attribute of clients: " + name);
    };
  }

  private String host() {
    InetAddress resolved = address.getAddress();
    return resolved == null ? address.getHostString() : resolved.getHostAddress();
  }
}
