package io.barnabas.conformance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/**
 * An authorizer plug-in that appends each of its calls to a file. A user's name says what it is
 * denied: "A@2" nothing, "B@2" the cluster, "C@2" also topics, and "D@2" everything. Users without
 * an "@" may do everything, and are not recorded.
 */
public final class RecordingAuthorizer implements Authorizer {
  static final String FILE_SETTING = "example.authorizer.file";

  private Path file = Path.of("");

  /** Packs this class into a jar, and returns a new subdirectory that contains the jar. */
  static Path writeJar(Path directory) throws IOException {
    Path jars = Files.createDirectory(directory.resolve("plugins"));
    String entry = RecordingAuthorizer.class.getName().replace('.', '/') + ".class";
    try (var out = new JarOutputStream(Files.newOutputStream(jars.resolve("authorizer.jar")));
        InputStream in = ClassLoader.getSystemResourceAsStream(entry)) {
      out.putNextEntry(new JarEntry(entry));
      in.transferTo(out);
    }
    return jars;
  }

  @Override
  public void configure(Map<String, ?> configs) {
    file = Path.of((String) Objects.requireNonNull(configs.get(FILE_SETTING)));
  }

  @Override
  public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo info) {
    return info.endpoints().stream()
        .collect(Collectors.toMap(endpoint -> endpoint, _ -> completedFuture(null)));
  }

  @Override
  public List<AuthorizationResult> authorize(
      AuthorizableRequestContext context, List<Action> actions) {
    for (Action action : actions) {
      append(
          context,
          "%s %s %s logIfAllowed=%s logIfDenied=%s"
              .formatted(
                  action.operation(),
                  action.resourcePattern().resourceType(),
                  action.resourcePattern().name(),
                  action.logIfAllowed(),
                  action.logIfDenied()));
    }
    return actions.stream()
        .map(action -> verdict(context, action.resourcePattern().resourceType()))
        .toList();
  }

  @Override
  public AuthorizationResult authorizeByResourceType(
      AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
    append(context, "%s any %s".formatted(operation, type));
    return verdict(context, type);
  }

  private static AuthorizationResult verdict(
      AuthorizableRequestContext context, ResourceType type) {
    String user = context.principal().getName();
    boolean isDenied =
        user.startsWith("D@")
            || (user.startsWith("C@") && type == ResourceType.TOPIC)
            || (user.matches("[BC]@.*") && type == ResourceType.CLUSTER);
    return isDenied ? AuthorizationResult.DENIED : AuthorizationResult.ALLOWED;
  }

  @Override
  public List<? extends CompletionStage<AclCreateResult>> createAcls(
      AuthorizableRequestContext context, List<AclBinding> acls) {
    acls.forEach(_ -> append(context, "createAcls"));
    return acls.stream().map(_ -> completedFuture(AclCreateResult.SUCCESS)).toList();
  }

  @Override
  public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
      AuthorizableRequestContext context, List<AclBindingFilter> filters) {
    filters.forEach(_ -> append(context, "deleteAcls"));
    return filters.stream().map(_ -> completedFuture(new AclDeleteResult(List.of()))).toList();
  }

  @Override
  public Iterable<AclBinding> acls(AclBindingFilter filter) {
    return List.of();
  }

  /** Writes one line: the user, the correlation ID, the client, and the call with its origin. */
  private void append(AuthorizableRequestContext context, String call) {
    String user = context.principal().getName();
    if (!user.contains("@")) {
      return;
    }
    String line =
        "%s\t%s\t%s at %s\t%s v%s %s:%s %s\n"
            .formatted(
                user,
                context.correlationId(),
                context.clientId(),
                context.clientAddress().getHostAddress(),
                ApiKeys.forId(context.requestType()).name,
                context.requestVersion(),
                context.listenerName(),
                context.securityProtocol(),
                call);
    try {
      Files.writeString(file, line, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {}
}
