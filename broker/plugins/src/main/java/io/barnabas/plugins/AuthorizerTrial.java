package io.barnabas.plugins;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.Authorizer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks an authorizer one question at startup, to find libraries that are missing or do not fit
 * together. An operator's own commands would not find those, because super users bypass the
 * authorizer.
 */
final class AuthorizerTrial {
  private static final Logger LOG = LoggerFactory.getLogger(AuthorizerTrial.class);

  /** The name of the user, the client and the topic in the question. */
  private static final String NAME = "barnabas-startup-check";

  private AuthorizerTrial() {}

  /**
   * Returns the linkage error that the question has caused. Any other exception proves nothing,
   * because the plug-in's server may be down, or it may demand its own kind of principal. Must run
   * in a call of the plug-in.
   */
  static Optional<Throwable> findLinkageError(Authorizer plugin, Endpoint listener) {
    var context =
        new RequestContext(
            new RequestHeader(ApiKeys.METADATA, ApiKeys.METADATA.latestVersion(), NAME, 0),
            NAME,
            InetAddress.getLoopbackAddress(),
            Optional.empty(),
            new KafkaPrincipal(KafkaPrincipal.USER_TYPE, NAME),
            new ListenerName(listener.listener()),
            listener.securityProtocol(),
            ClientInformation.EMPTY,
            /* fromPrivilegedListener= */ false);
    var topic = new ResourcePattern(ResourceType.TOPIC, NAME, PatternType.LITERAL);
    try {
      plugin.authorize(context, List.of(new Action(AclOperation.DESCRIBE, topic, 1, false, false)));
      return Optional.empty();
    } catch (Exception | Error e) {
      Optional<Throwable> error =
          PluginCalls.causesOf(e).filter(LinkageError.class::isInstance).findFirst();
      if (error.isEmpty()) {
        LOG.info("The authorizer gave no verdict on a trial request: {}", PluginCalls.describe(e));
      }
      return error;
    }
  }
}
