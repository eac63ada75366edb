package io.barnabas.security.acl;

import io.barnabas.api.StartupException;
import io.barnabas.api.audit.AuditRecord;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.plugins.AuthorizerPlugin;
import io.barnabas.net.Access;
import io.barnabas.net.Admission;
import io.barnabas.net.Client;
import io.barnabas.net.ClientActivity;
import io.barnabas.net.PluginException;
import io.barnabas.net.PrincipalPlugin;
import io.barnabas.net.RefusedRequest;
import io.barnabas.net.RequestHeading;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.security.authorizer.Authorizer.Subject;
import io.barnabas.security.listeners.SecurityPlugins;
import io.barnabas.security.settings.SecuritySettings;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;

/**
 * The admission of a node with plug-ins. An authorizer plug-in decides for all clients except super
 * users, so the nodes themselves never depend on it. Without one, the ACLs decide. Thread-safe.
 */
public final class PluginAdmission implements Admission {
  private static final String DENIED = "the authorizer plug-in denies it";
  private static final String NOT_A_NODE = "requests between nodes need a super user";

  private final AclAdmission acls;
  private final Optional<AuthorizerPlugin> authorizer;
  private final Map<String, PrincipalPlugin> builders;
  private final Set<String> superUsers;
  private final RefusalLog refusals;
  private final AuditTrail audit;

  /** Wraps the built-in admission, and loads the listeners' principal builders. */
  public PluginAdmission(
      AclAdmission acls,
      Optional<AuthorizerPlugin> authorizer,
      SecurityPlugins plugins,
      AuditTrail audit)
      throws StartupException {
    this.acls = acls;
    this.authorizer = authorizer;
    this.audit = audit;
    builders = Map.copyOf(plugins.loadPrincipalBuilders());
    superUsers = SecuritySettings.of(plugins.settings()).authorizer().superUsers();
    refusals = new RefusalLog(plugins.clock(), true);
  }

  @Override
  public Optional<PrincipalPlugin> principalBuilder(String listener) {
    return Optional.ofNullable(builders.get(listener));
  }

  @Override
  public void loginFailed(Client client, String reason) {
    acls.loginFailed(client, reason);
  }

  @Override
  public Errors admit(Client client, String clientId, ApiKeys api) {
    return admit(
        client, RequestHeading.of(api, api.latestVersion(), clientId), ClientActivity.NONE);
  }

  @Override
  public Errors admit(Client client, RequestHeading request, ClientActivity activity) {
    if (authorizer.isEmpty()) {
      return acls.admit(client, request, activity);
    }
    Optional<AclOperation> needed = ClusterOperations.neededFor(request.api());
    if (needed.isEmpty()) {
      return Errors.NONE;
    }
    Access access = accessFor(client, request, activity);
    if (AclAdmission.allows(access, needed.get())) {
      return Errors.NONE;
    }
    return access.failure().isPresent()
        ? Errors.REQUEST_TIMED_OUT
        : Errors.CLUSTER_AUTHORIZATION_FAILED;
  }

  @Override
  public Access access(Client client, ApiKeys api) {
    // The console's client ID makes the check cover the browser's address too.
    String clientId = client.browser().map(Client.CONSOLE_ID_PREFIX::concat).orElse("");
    return accessFor(
        client, RequestHeading.of(api, api.latestVersion(), clientId), ClientActivity.NONE);
  }

  @Override
  public Access accessFor(Client client, RequestHeading request, ClientActivity activity) {
    if (authorizer.isEmpty()) {
      return acls.accessFor(client, request, activity);
    }
    return superUsers.contains(client.principal().toString())
        ? Access.UNLIMITED
        : new PluginAccess(authorizer.get(), client, request, activity);
  }

  /**
   * The permissions for one request, or for one read of a fetch. Verdicts are kept only that long,
   * because the plug-in's rules may change at any time.
   */
  private final class PluginAccess implements Access {
    private final AuthorizerPlugin plugin;
    private final Client connected;
    private final Client client;
    private final RequestHeading request;
    private final ClientActivity activity;
    private final Map<Check, Boolean> verdicts = new ConcurrentHashMap<>();
    private final AtomicReference<Optional<String>> failure;

    PluginAccess(
        AuthorizerPlugin plugin,
        Client connected,
        RequestHeading request,
        ClientActivity activity) {
      this.plugin = plugin;
      this.connected = connected;
      // Kafka's controller authorizes these APIs, whichever node of Barnabas checks or serves them.
      client = request.api().forwardable ? connected.atController() : connected;
      this.request = request;
      this.activity = activity;
      failure = new AtomicReference<>(Optional.empty());
    }

    /** Creates the permissions at the client's own listener. A failure of either fails both. */
    private PluginAccess(PluginAccess ofRequest) {
      plugin = ofRequest.plugin;
      connected = ofRequest.connected;
      client = connected;
      request = ofRequest.request;
      activity = ofRequest.activity;
      failure = ofRequest.failure;
    }

    @Override
    public Access atClientListener() {
      return new PluginAccess(this);
    }

    @Override
    public boolean mayWait() {
      return true;
    }

    @Override
    public Optional<String> failure() {
      return failure.get();
    }

    @Override
    public boolean allows(AclOperation operation, ResourceType type, String name) {
      boolean isAllowed = decide(new Check(operation, type, name, Logged.ALWAYS));
      if (!isAllowed && failure().isEmpty()) {
        recordDenial(operation, type, name, DENIED);
      }
      return isAllowed;
    }

    @Override
    public boolean allowsInListing(AclOperation operation, ResourceType type, String name) {
      return decide(new Check(operation, type, name, Logged.IF_ALLOWED));
    }

    @Override
    public boolean allowsInLoggedListing(AclOperation operation, ResourceType type, String name) {
      return decide(new Check(operation, type, name, Logged.ALWAYS));
    }

    @Override
    public boolean wouldAllow(AclOperation operation, ResourceType type, String name) {
      return decide(new Check(operation, type, name, Logged.NEVER));
    }

    /** Counts every denial as explicit, because a plug-in does not say why it denies. */
    @Override
    public boolean denies(AclOperation operation, ResourceType type, String name) {
      return !allowsInListing(operation, type, name);
    }

    @Override
    public boolean allowsOnAnyResource(AclOperation operation, ResourceType type) {
      return ask(asker -> plugin.allowsOnAnyResource(asker, request, operation, type));
    }

    @Override
    public boolean allowsClusterAction() {
      recordDenial(
          AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME, NOT_A_NODE);
      return false;
    }

    @Override
    public boolean hasClusterActionUnlogged() {
      return false;
    }

    private boolean decide(Check check) {
      Boolean known = verdicts.get(check);
      if (known != null) {
        return known && failure().isEmpty();
      }
      boolean isAllowed = ask(asker -> plugin.allows(asker, request, check.action()));
      verdicts.put(check, isAllowed);
      return isAllowed;
    }

    /**
     * Asks the plug-in, unless it has failed for this request. The web console's requests come from
     * a node's address, so they must also be allowed for the address of the browser.
     */
    private boolean ask(Predicate<Client> question) {
      try {
        return failure().isEmpty()
            && question.test(client)
            && client.atBrowser(request.clientId()).stream().allMatch(question);
      } catch (PluginException e) {
        failure.set(Optional.of(e.reason()));
        return false;
      }
    }

    private void recordDenial(
        AclOperation operation, ResourceType type, String name, String reason) {
      var subject = new Subject(client.principal().toString(), client.host());
      refusals.line(subject, operation, type, name, () -> reason).ifPresent(AclAdmission.LOG::info);
      activity.recordRefusal(
          RefusedRequest.of(request.api(), DenialDescriber.error(type))
              .withResource(new Refusal.Resource(type.name(), name))
              .withMessage("%s is not allowed: %s.".formatted(operation, reason)));
      if (audit.isOn()) {
        audit.recordRefusal(
            new AuditRecord(
                client,
                request.api(),
                operation.name(),
                AclAdmission.resourceText(type, name),
                AuditRecord.DENIED,
                reason));
      }
    }
  }

  /** Which verdicts the plug-in is told to write to its log. */
  private enum Logged {
    ALWAYS,
    IF_ALLOWED,
    NEVER
  }

  /** A question to the plug-in. An unlogged one must not stand in for a logged one. */
  private record Check(AclOperation operation, ResourceType type, String name, Logged logged)
      implements Comparable<Check> {
    Action action() {
      return new Action(
          operation,
          new ResourcePattern(type, name, PatternType.LITERAL),
          /* resourceReferenceCount= */ 1,
          /* logIfAllowed= */ logged != Logged.NEVER,
          /* logIfDenied= */ logged == Logged.ALWAYS);
    }

    /**
     * Orders checks by name, which keeps a hash map fast if a client chooses names that collide.
     */
    @Override
    public int compareTo(Check other) {
      return name.compareTo(other.name);
    }
  }
}
