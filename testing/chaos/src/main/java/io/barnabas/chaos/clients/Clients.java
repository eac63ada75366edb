package io.barnabas.chaos.clients;

import io.barnabas.chaos.secured.SecuredRun;
import io.barnabas.chaos.secured.User;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.CommonClientConfigs;

/**
 * How clients reach the cluster.
 *
 * @param secured empty if the cluster asks for no login
 */
public record Clients(String bootstrapServers, Optional<SecuredRun> secured) {

  /** The first settings of one new client, in a map that the caller may add to. */
  Map<String, Object> settings(User user) {
    Map<String, Object> settings = new HashMap<>();
    settings.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers);
    secured.ifPresent(run -> settings.putAll(run.clientSettings(user)));
    return settings;
  }
}
