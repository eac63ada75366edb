package io.barnabas.security.acl;

import io.barnabas.api.StartupException;
import io.barnabas.api.audit.AuditRecord;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.net.Access;
import io.barnabas.net.Admission;
import io.barnabas.net.Client;
import io.barnabas.net.ClientActivity;
import io.barnabas.security.authorizer.Authorizer;
import io.barnabas.security.authorizer.Authorizer.Subject;
import io.barnabas.security.authorizer.Authorizer.Verdict;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Memo;
import io.barnabas.world.World;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authorizes requests by the ACLs in the current metadata image, so that an ACL change applies to
 * the next request. A node without an authorizer allows everything, but once the cluster has ACLs
 * it logs what it would refuse. Thread-safe.
 */
public final class AclAdmission implements Admission {
  /** Operators configure this logger by its name. */
  static final Logger LOG = LoggerFactory.getLogger("io.barnabas.server.AclAdmission");

  /**
   * The client ID of {@code barnabas acls}. That command and the console may manage ACLs even if no
   * authorizer enforces them.
   */
  private static final String OWN_TOOL = "barnabas-acls";

  private static final Set<ApiKeys> OF_ACLS =
      Set.of(ApiKeys.CREATE_ACLS, ApiKeys.DELETE_ACLS, ApiKeys.DESCRIBE_ACLS);

  private final Authorizer authorizer;
  private final NodePrincipals nodes;
  private final boolean enforces;
  private final RefusalLog refusals;
  private final AuditTrail audit;

  /**
   * A cache of ACL decisions, because producers and consumers need the same check for each
   * partition of each request.
   */
  private final Memo<SecurityImage, Check, Verdict> verdicts;

  /**
   * Supplies the current metadata image. It is empty until the node has metadata, so that only
   * super users are allowed.
   */
  private volatile Supplier<ClusterImage> image = () -> ClusterImage.empty("");

  /** Everything but the ACLs that a verdict depends on. */
  private record Check(
      KafkaPrincipal principal, String host, AclOperation operation, ResourceType type, String name)
      implements Comparable<Check> {
    /**
     * Orders checks by resource name. Clients choose the names, and a hash map stays fast under
     * deliberate collisions only if its keys are comparable.
     */
    @Override
    public int compareTo(Check other) {
      return name.compareTo(other.name);
    }

    int characters() {
      return principal.toString().length() + host.length() + name.length();
    }
  }

  public AclAdmission(NodeSettings settings, World world, AuditTrail audit)
      throws StartupException {
    nodes = NodePrincipals.of(settings);
    SecuritySettings security = SecuritySettings.of(settings);
    authorizer = security.authorizer();
    verdicts = new Memo<>(this::decide, Check::characters);
    enforces = security.enforcesAcls();
    refusals = new RefusalLog(world.clock(), enforces);
    this.audit = audit;
  }

  /** Starts reading the ACLs from the supplied current metadata image. */
  public void follow(Supplier<ClusterImage> newest) {
    image = newest;
  }

  @Override
  public Errors admit(Client client, String clientId, ApiKeys api) {
    return admit(client, clientId, api, ClientActivity.NONE);
  }

  @Override
  public Errors admit(Client client, String clientId, ApiKeys api, ClientActivity activity) {
    if (!enforces && OF_ACLS.contains(api) && !isOwnTool(clientId) && !hasAcls()) {
      return Errors.SECURITY_DISABLED;
    }
    Optional<AclOperation> needed = ClusterOperations.neededFor(api);
    return needed.isEmpty() || allows(access(client, api, activity), needed.get())
        ? Errors.NONE
        : Errors.CLUSTER_AUTHORIZATION_FAILED;
  }

  /** Whether a client says that it is a command for ACLs, the console, or a starting node. */
  public static boolean isOwnTool(String clientId) {
    return clientId.equals(OWN_TOOL)
        || clientId.startsWith(Client.CONSOLE_ID_PREFIX)
        || clientId.startsWith(Client.STARTUP_ID_PREFIX);
  }

  /**
   * Returns whether the cluster has any ACLs. If so, the ACL APIs stay available to all clients
   * even without an authorizer.
   */
  private boolean hasAcls() {
    return !image.get().security().acls().isEmpty();
  }

  static boolean allows(Access access, AclOperation onCluster) {
    return onCluster == AclOperation.CLUSTER_ACTION
        ? access.allowsClusterAction()
        : access.allowsOnCluster(onCluster);
  }

  @Override
  public Access access(Client client, ApiKeys api) {
    return access(client, api, ClientActivity.NONE);
  }

  @Override
  public Access access(Client client, ApiKeys api, ClientActivity activity) {
    SecurityImage security = image.get().security();
    if (!enforces && security.acls().isEmpty()) {
      return Access.UNLIMITED;
    }
    return new ClientAccess(security, client, api, activity);
  }

  @Override
  public void loginFailed(Client client, String reason) {
    String listener = "listener " + client.listenerName();
    audit.recordRefusal(
        new AuditRecord(
            client, ApiKeys.SASL_AUTHENTICATE, "LOGIN", listener, AuditRecord.DENIED, reason));
  }

  /** Names a resource in the audit. */
  static String resourceText(ResourceType type, String name) {
    return type.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + name;
  }

  private Verdict decide(SecurityImage security, Check asked) {
    Subject subject = new Subject(asked.principal().toString(), asked.host());
    return authorizer.decide(security, subject, asked.operation(), asked.type(), asked.name());
  }

  private final class ClientAccess implements Access {
    private final SecurityImage security;
    private final Client client;
    private final ApiKeys api;
    private final String host;
    private final ClientActivity activity;

    ClientAccess(SecurityImage security, Client client, ApiKeys api, ClientActivity activity) {
      this.activity = activity;
      this.security = security;
      this.client = client;
      this.api = api;
      host = client.host();
    }

    private Subject subject() {
      return new Subject(client.principal().toString(), host);
    }

    private Verdict verdict(AclOperation operation, ResourceType type, String name) {
      return verdicts.get(security, new Check(client.principal(), host, operation, type, name));
    }

    @Override
    public boolean allows(AclOperation operation, ResourceType type, String name) {
      Verdict verdict = verdict(operation, type, name);
      if (!verdict.isAllowed()) {
        recordDenial(operation, type, name, verdict);
      }
      return verdict.isAllowed() || !enforces;
    }

    @Override
    public boolean allowsClusterAction() {
      Verdict verdict = clusterAction();
      boolean isNode = verdict.isAllowed() && nodes.includes(client);
      if (!isNode) {
        recordDenial(
            AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME, verdict);
      }
      return isNode || !enforces;
    }

    @Override
    public boolean hasClusterActionUnlogged() {
      return !enforces || (nodes.includes(client) && clusterAction().isAllowed());
    }

    private Verdict clusterAction() {
      return verdict(AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    private void recordDenial(
        AclOperation operation, ResourceType type, String name, Verdict verdict) {
      refusals.line(subject(), operation, type, name, verdict).ifPresent(LOG::info);
      if (enforces) {
        activity.recordRefusal(DenialDescriber.of(api, operation, type, name, verdict));
      }
      if (enforces && audit.isOn()) {
        audit.recordRefusal(record(operation, type, name, verdict));
      }
    }

    private AuditRecord record(
        AclOperation operation, ResourceType type, String name, Verdict verdict) {
      return new AuditRecord(
          client,
          api,
          operation.name(),
          resourceText(type, name),
          AuditRecord.DENIED,
          RefusalLog.reason(verdict));
    }

    @Override
    public boolean allowsInListing(AclOperation operation, ResourceType type, String name) {
      return !enforces || authorizer.decide(security, subject(), operation, type, name).isAllowed();
    }

    @Override
    public boolean denies(AclOperation operation, ResourceType type, String name) {
      Verdict verdict = verdict(operation, type, name);
      return enforces && !verdict.isAllowed() && verdict.rule().isPresent();
    }

    @Override
    public boolean allowsOnAnyResource(AclOperation operation, ResourceType type) {
      return !enforces || authorizer.allowsOnAnyResource(security, subject(), operation, type);
    }
  }
}
