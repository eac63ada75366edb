package io.barnabas.cli.security;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.security.Acl;
import io.barnabas.admin.security.AclPreset;
import io.barnabas.admin.security.AclRules;
import io.barnabas.admin.security.Acls;
import io.barnabas.admin.security.Principals;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.security.authorizer.Authorizer.Subject;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "acls",
    description = "List, create, delete and test ACLs.",
    subcommands = {
      AclsCommand.Show.class,
      AclsCommand.Create.class,
      AclsCommand.Grant.class,
      AclsCommand.Delete.class,
      AclsCommand.Check.class
    })
public final class AclsCommand extends CommandGroup {
  private static final String NOT_ENFORCED =
      "The cluster does not enforce its ACLs yet: authorizer.class.name is not set.";

  private static final String COLONS = " Write User:NAME if the name has a colon.";

  /** An ambiguous name that finds nothing may well have ACLs under its other meaning. */
  private static List<Acl> refuseIfNoneAndAmbiguous(List<Acl> found, @Nullable String user) {
    if (found.isEmpty() && user != null && VisibleText.isVisible(user)) {
      var _ = Principals.parse(user);
    }
    return found;
  }

  private static void warnIfNotEnforced(Admin admin, Output out) {
    if (AclRules.readIfAllowed(admin).filter(rules -> !rules.isEnforced()).isPresent()) {
      out.warn(NOT_ENFORCED);
    }
  }

  private static void print(List<Acl> acls, String ifNone, Output out) {
    Table table = new Table("PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "HOST");
    for (Acl acl : acls) {
      table.add(
          VisibleText.show(acl.principal()),
          acl.permission(),
          acl.operation(),
          acl.resource(),
          VisibleText.show(acl.host()));
    }
    out.show(acls, table, ifNone);
  }

  @Command(name = "list", description = "List all ACLs, or those of one user or resource.")
  static final class Show extends ClientCommand {
    @Option(
        names = "--user",
        paramLabel = "NAME",
        description = "Only the ACLs of this user." + COLONS)
    private @Nullable String user;

    @Mixin private AclResource resource = new AclResource();

    @Override
    protected void run(ClientFactory cluster, Output out) {
      ResourcePatternFilter resources = resource.filter();
      Optional<String> principal = Optional.ofNullable(user).map(Acl::principalOf);
      try (Admin admin = cluster.admin(Acls.CLIENT_ID)) {
        List<Acl> found = Acls.list(admin, resources, principal);
        print(refuseIfNoneAndAmbiguous(found, user), "There are no such ACLs.", out);
        warnIfNotEnforced(admin, out);
      }
    }
  }

  @Command(
      name = "create",
      description = {
        "Create ACLs that allow or deny a user operations on a resource.",
        "A deny ACL overrides all allow ACLs."
      })
  static final class Create extends ClientCommand {
    @Option(
        names = "--user",
        required = true,
        paramLabel = "NAME",
        description = "The user; * means all users." + COLONS)
    private String user = "";

    @Mixin private AclResource resource = new AclResource();

    @Option(
        names = "--host",
        paramLabel = "HOST",
        description = "Only from this address, or from a range such as 10.0.0.0/8.")
    private String host = "*";

    @Option(names = "--deny", description = "Deny the operations instead of allowing them.")
    private boolean deny;

    @Parameters(
        paramLabel = "OPERATION",
        arity = "1..*",
        description = "read, write, create, delete, alter, describe, describe-configs, …, or all.")
    private List<String> operations = List.of();

    @Override
    protected void run(ClientFactory cluster, Output out) {
      ResourcePattern pattern = resource.require();
      Acls.refuseWildcard(pattern);
      AclPermissionType permission = deny ? AclPermissionType.DENY : AclPermissionType.ALLOW;
      List<AclBinding> rules =
          operations.stream()
              .map(Acl::parseOperation)
              .map(operation ->
                  new AclBinding(
                      pattern,
                      new AccessControlEntry(Acl.principalOf(user), host, operation, permission)))
              .toList();
      try (Admin admin = cluster.admin(Acls.CLIENT_ID)) {
        print(Acls.create(admin, rules), "", out);
        warnIfNotEnforced(admin, out);
      }
    }
  }

  @Command(
      name = "grant",
      description = {
        "Create the ACLs that Connect, Streams, MirrorMaker, Schema Registry or a"
            + " console needs.",
        "Connectors and applications also need ACLs for their topics: see 'acls create'."
      })
  static final class Grant extends ClientCommand {
    @Option(
        names = "--user",
        required = true,
        paramLabel = "NAME",
        description = "The user that the program authenticates as." + COLONS)
    private String user = "";

    @Option(
        names = "--host",
        paramLabel = "HOST",
        description = "Only from this address, or from a range such as 10.0.0.0/8.")
    private String host = "*";

    @Parameters(
        index = "0",
        paramLabel = "PROGRAM",
        description = "connect, streams, mirror-source, mirror-target, schema-registry or console.")
    private String program = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "NAME",
        description =
            "The application.id of streams, the group of connect or schema-registry, or"
                + " MirrorMaker's alias of the other cluster.")
    private @Nullable String name;

    @Override
    protected void run(ClientFactory cluster, Output out) {
      List<AclBinding> rules =
          AclPreset.of(program).rules(Acl.principalOf(user), host, Optional.ofNullable(name));
      try (Admin admin = cluster.admin(Acls.CLIENT_ID)) {
        print(Acls.create(admin, rules), "", out);
        warnIfNotEnforced(admin, out);
      }
    }
  }

  @Command(
      name = "delete",
      description = {
        "Delete ACLs, and show the deleted ones.",
        "An ACL must match the resource exactly: --topic alone does not delete a prefixed ACL."
      })
  static final class Delete extends ClientCommand {
    @Option(
        names = "--user",
        paramLabel = "NAME",
        description = "Only the ACLs of this user." + COLONS)
    private @Nullable String user;

    @Mixin private AclResource resource = new AclResource();

    @Option(
        names = "--host",
        paramLabel = "HOST",
        description = "Only the ACLs with exactly this host, as 'acls list' shows it.")
    private @Nullable String host;

    @Parameters(
        paramLabel = "OPERATION",
        arity = "0..*",
        description = "Only the ACLs for these operations.")
    private List<String> operations = List.of();

    @Override
    protected void run(ClientFactory cluster, Output out) {
      Optional<ResourcePattern> pattern = resource.find();
      if (user == null && pattern.isEmpty()) {
        throw new InvalidArgumentException("Name a user or a resource: --user, --topic, …");
      }
      List<AclOperation> wanted = operations.stream().map(Acl::parseOperation).toList();
      ResourcePatternFilter exactly =
          pattern.map(ResourcePattern::toFilter).orElse(ResourcePatternFilter.ANY);
      Optional<String> principal = Optional.ofNullable(user).map(Acl::principalOf);
      try (Admin admin = cluster.admin(Acls.CLIENT_ID)) {
        List<Acl> deleted =
            Acls.delete(admin, exactly, principal, Optional.ofNullable(host), wanted);
        print(refuseIfNoneAndAmbiguous(deleted, user), "There were no such ACLs.", out);
      }
    }
  }

  @Command(
      name = "test",
      description = {
        "Check whether a user may perform an operation, and show the ACL that decides.",
        "The exit code is 0 if the user may, 1 if not."
      })
  static final class Check extends ClientCommand {
    private static final int FORBIDDEN = 1;

    @Option(
        names = "--user",
        required = true,
        paramLabel = "NAME",
        description = "The user." + COLONS)
    private String user = "";

    @Mixin private AclResource resource = new AclResource();

    @Option(
        names = "--host",
        paramLabel = "ADDRESS",
        description = "The user's IP address. Default: 127.0.0.1.")
    private String host = "127.0.0.1";

    @Parameters(
        index = "0",
        paramLabel = "OPERATION",
        description = "The operation, such as read or write.")
    private String operation = "";

    private boolean isAllowed;

    @Override
    protected void run(ClientFactory cluster, Output out) {
      ResourcePattern pattern = resource.require();
      AclOperation asked = Acl.parseOperation(operation);
      Subject subject = new Subject(Principals.parse(user), host);
      try (Admin admin = cluster.admin(Acls.CLIENT_ID)) {
        Acls.Decision decision = Acls.test(admin, subject, asked, pattern);
        isAllowed = decision.isAllowed();
        out.show(
            decision,
            "%s %s %s %s: %s."
                .formatted(
                    subject.principal(),
                    isAllowed ? "may" : "may not",
                    Acl.text(asked),
                    Acl.text(pattern),
                    reason(decision)));
        if (!decision.isEnforced() && !out.isJson()) {
          out.line(NOT_ENFORCED);
        }
      }
    }

    @Override
    protected int exitCode() {
      return isAllowed ? 0 : FORBIDDEN;
    }

    private static String reason(Acls.Decision decision) {
      return switch (decision.reason()) {
        case SUPER_USER -> "super.users names this user";
        case NO_RULES -> "there is no ACL for this resource";
        case NO_RULE_FITS -> "no ACL allows it";
        case RULE -> "an ACL says '%s'".formatted(decision.rule().orElseThrow().describe());
      };
    }
  }
}
