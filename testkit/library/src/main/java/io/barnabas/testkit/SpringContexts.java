package io.barnabas.testkit;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/**
 * Ties Spring's cached application contexts to their clusters. Otherwise a test class would get the
 * context of an earlier one, whose clients use another cluster. Only Spring loads this class,
 * through {@code META-INF/spring.factories}.
 */
final class SpringContexts extends AbstractTestExecutionListener
    implements ContextCustomizerFactory {
  /** Spring compares customizers when it looks for a cached context. */
  private record OfCluster(ClusterKey key) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      // The context finds the cluster in the system properties.
    }
  }

  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    return key(testClass).map(OfCluster::new).orElse(null);
  }

  /** Closes a context before its cluster, so that its clients do not keep reconnecting. */
  @Override
  public void afterTestClass(TestContext context) {
    if (key(context.getTestClass()).flatMap(ClusterKey::owner).isPresent()) {
      context.markApplicationContextDirty(DirtiesContext.HierarchyMode.EXHAUSTIVE);
    }
  }

  private static Optional<ClusterKey> key(Class<?> testClass) {
    BarnabasTest test = AnnotatedElementUtils.findMergedAnnotation(testClass, BarnabasTest.class);
    return test == null
        ? Optional.ofNullable(testClass.getEnclosingClass()).flatMap(SpringContexts::key)
        : Optional.of(ClusterKey.of(testClass, test));
  }
}
