package io.barnabas.testkit;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/** Carries out {@link BarnabasTest}. JUnit's stores own the clusters, and close them. */
@SuppressWarnings("deprecation") // JUnit 5 lacks the replacements that JUnit 6 has.
final class BarnabasExtension
    implements TestInstancePreConstructCallback,
        BeforeAllCallback,
        AfterEachCallback,
        AfterAllCallback,
        ParameterResolver {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(BarnabasExtension.class);

  /** A cluster, and the partition counts of the topics that annotations have asked for. */
  private record Running(TestCluster cluster, Map<String, Integer> topics)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    void createTopic(String name, int partitions) {
      Integer existing = topics.get(name);
      if (existing == null) {
        cluster.createTopic(name, partitions);
        topics.put(name, partitions);
      } else if (existing != partitions) {
        throw new TestClusterException(
            "Another test class shares the topic %s, with partitions = %s."
                .formatted(name, existing));
      }
    }

    @Override
    public void close() {
      cluster.close();
    }
  }

  /** One class's use of a cluster, and the system properties that it has replaced. */
  private record Use(TestCluster cluster, Map<String, Optional<String>> replaced)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    public void close() {
      replaced.forEach((name, old) ->
          old.ifPresentOrElse(
              value -> System.setProperty(name, value), () -> System.clearProperty(name)));
    }
  }

  /**
   * Starts the cluster before the test instance is created, because with one instance per class
   * Spring starts its context before {@link #beforeAll}.
   */
  @Override
  public void preConstructTestInstance(
      TestInstanceFactoryContext factory, ExtensionContext context) {
    cluster(context);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    cluster(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    explainFailure(context);
    cluster(context).heal();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    explainFailure(context);
  }

  private static void explainFailure(ExtensionContext context) {
    context
        .getExecutionException()
        .filter(failure -> !(failure instanceof TestAbortedException))
        .ifPresent(failure -> {
          TestClusterException report = new TestClusterException(cluster(context).diagnostics());
          report.setStackTrace(new StackTraceElement[0]);
          failure.addSuppressed(report);
        });
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return cluster(context);
  }

  /** The cluster of the nearest annotated class around a test. */
  private static TestCluster cluster(ExtensionContext context) {
    Optional<BarnabasTest> test =
        AnnotationSupport.findAnnotation(context.getElement(), BarnabasTest.class);
    if (test.isEmpty()) {
      return cluster(context.getParent().orElseThrow());
    }
    return stored(
            context, context.getRequiredTestClass(), Use.class, () -> use(context, test.get()))
        .cluster();
  }

  private static Use use(ExtensionContext context, BarnabasTest test) {
    ClusterKey key = ClusterKey.of(context.getRequiredTestClass(), test);
    Running running =
        stored(
            test.shared() ? context.getRoot() : context,
            key,
            Running.class,
            () -> new Running(key.start(), new ConcurrentHashMap<>()));
    running.cluster().heal();
    for (String topic : test.topics()) {
      running.createTopic(topic, test.partitions());
    }
    for (String file : test.apply()) {
      running.cluster().apply(Path.of(file));
    }
    Map<String, Optional<String>> replaced = new HashMap<>();
    running
        .cluster()
        .springProperties()
        .forEach((name, value) ->
            replaced.put(name, Optional.ofNullable(System.setProperty(name, value))));
    return new Use(running.cluster(), replaced);
  }

  private static <T> T stored(
      ExtensionContext context, Object key, Class<T> type, Supplier<T> maker) {
    return Objects.requireNonNull(
        context.getStore(NAMESPACE).getOrComputeIfAbsent(key, absentKey -> maker.get(), type));
  }
}
