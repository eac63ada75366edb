package io.barnabas.security.handlers;

import io.barnabas.api.Feature;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.api.Route;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.Auditor;
import io.barnabas.api.plugins.AuthorizerPlugin;
import io.barnabas.control.Controller;
import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.reports.users.PasswordsQuery;
import io.barnabas.security.commands.TokenExpiry;
import io.barnabas.security.credentials.DelegationTokens;
import io.barnabas.security.credentials.PasswordDigests;
import io.barnabas.security.credentials.StoredCredentials;
import io.barnabas.security.credentials.TokenCredentials;
import io.barnabas.security.settings.DelegationTokenSettings;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;

/** The APIs for authentication, ACLs, SCRAM credentials and delegation tokens. */
public record SecurityFeature(
    World world,
    NodeSettings settings,
    Controller controller,
    MetadataWriter writer,
    AuditLog audit,
    StoredCredentials credentials,
    Optional<AuthorizerPlugin> authorizer,
    List<Endpoint> endpoints)
    implements Feature {
  @Override
  public List<Route<?>> routes() {
    Auditor auditor = new SecurityChanges();
    // A reference to the constructor would load its class also on a node without the key.
    Optional<DelegationTokenSettings> key = SecuritySettings.of(settings).delegationTokens();
    Optional<DelegationTokens> tokens =
        key.isPresent() ? Optional.of(new DelegationTokens(key.get())) : Optional.empty();
    List<Route<?>> others =
        List.of(
            Route.local(new SaslHandshakeHandler()),
            Route.local(new SaslAuthenticateHandler()),
            Route.local(
                new DescribeUserScramCredentialsHandler(
                    controller::image, SecuritySettings.of(settings))),
            Route.forwarded(new AlterUserScramCredentialsHandler(writer))
                .audited(auditor)
                .onArrival(next -> new NodeUserInterceptor(SecuritySettings.of(settings), next)),
            interceptedTokenRoute(
                new DescribeDelegationTokenHandler(controller::image, tokens), Route.Scope.LOCAL),
            interceptedTokenRoute(
                new CreateDelegationTokenHandler(writer, world.randomness(), tokens),
                Route.Scope.FORWARDED),
            interceptedTokenRoute(
                new RenewDelegationTokenHandler(controller, writer, tokens), Route.Scope.FORWARDED),
            interceptedTokenRoute(
                new ExpireDelegationTokenHandler(controller, writer, tokens),
                Route.Scope.FORWARDED));
    return Stream.concat(aclRoutes(auditor).stream(), others.stream()).toList();
  }

  @Override
  public List<Operation> operations() {
    return List.of(
        Operation.of(
            PasswordsQuery.class,
            OperationAcl.onCluster(AclOperation.ALTER),
            (query, _) -> PasswordDigests.compare(query, controller.image().security())));
  }

  private List<Route<?>> aclRoutes(Auditor auditor) {
    return authorizer.isPresent()
        ? pluginAcls().routes(auditor)
        : List.of(
            Route.local(new DescribeAclsHandler(controller::image)),
            Route.forwarded(new CreateAclsHandler(writer, world.randomness())).audited(auditor),
            Route.forwarded(new DeleteAclsHandler(writer)).audited(auditor));
  }

  private PluginAcls pluginAcls() {
    return new PluginAcls(authorizer.orElseThrow(), controller::image, writer, world.randomness());
  }

  private <Q extends ApiMessage> Route<Q> interceptedTokenRoute(
      DelegationTokenHandler<Q> handler, Route.Scope scope) {
    return Route.of(handler, scope)
        .onArrival(next ->
            new DelegationTokenInterceptor<>(controller::image, settings, handler, next, audit));
  }

  @Override
  public void start(Lifecycle lifecycle) {
    controller.onImage(new UnenforcedSecurity(settings)::accept);
    if (authorizer.isPresent()) {
      authorizer.get().start(controller.image().clusterId(), endpoints, pluginAcls());
    }
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    Optional<DelegationTokenSettings> tokens = SecuritySettings.of(settings).delegationTokens();
    if (tokens.isPresent()) {
      credentials.accept(new TokenCredentials(world, tokens.get(), controller::image));
      lifecycle.add(
          "The removal of expired tokens",
          new TokenExpiry(world, controller, tokens.get().checkInterval()));
    }
    credentials.follow(controller::image);
  }
}
