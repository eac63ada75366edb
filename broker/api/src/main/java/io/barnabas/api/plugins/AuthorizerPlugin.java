package io.barnabas.api.plugins;

import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.net.Client;
import io.barnabas.net.PluginException;
import io.barnabas.net.RequestHeading;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;

/**
 * An authorizer plug-in. Its checks wait for a bounded time, and throw a {@link PluginException} if
 * it gives no verdict. Its futures fail with an ApiException for the client. Thread-safe.
 */
public interface AuthorizerPlugin {
  /** The ACLs in the cluster metadata, for an authorizer that keeps its ACLs there. */
  interface StoredAcls {
    /** Returns the current ACLs by their IDs: the same object until they change. */
    Map<Uuid, AclBinding> current();

    CompletableFuture<List<AclCreateResult>> create(List<AclBinding> acls);

    CompletableFuture<List<AclDeleteResult>> delete(List<AclBindingFilter> filters);
  }

  /** Starts the plug-in once the node has the cluster metadata. Does not wait until it is ready. */
  void start(String clusterId, List<Endpoint> endpoints, StoredAcls stored);

  /**
   * Completes when the plug-in is ready and has run a trial request, or else with a sentence that
   * says why it cannot work. That may take as long as the plug-in waits for its server.
   */
  CompletableFuture<Optional<String>> whenStarted();

  boolean allows(Client client, RequestHeading request, Action action);

  boolean allowsOnAnyResource(
      Client client, RequestHeading request, AclOperation operation, ResourceType type);

  CompletableFuture<List<AclBinding>> listAcls(AclBindingFilter filter);

  CompletableFuture<List<AclCreateResult>> createAcls(
      Client client, RequestHeading request, List<AclBinding> acls);

  CompletableFuture<List<AclDeleteResult>> deleteAcls(
      Client client, RequestHeading request, List<AclBindingFilter> filters);
}
