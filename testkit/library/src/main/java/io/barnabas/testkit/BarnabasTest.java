package io.barnabas.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/**
 * Gives a JUnit 5 or 6 test class a {@link TestCluster}, as a parameter of its constructor and
 * methods.
 *
 * <pre>
 * &#64;BarnabasTest(nodes = 3, topics = "orders")
 * class OrdersTest {
 *   &#64;Test
 *   void survivesAFailover(TestCluster cluster) { ... }
 * }
 * </pre>
 *
 * <p>The cluster is {@linkplain TestCluster#heal healed} after each test. A test's failure gets the
 * {@linkplain TestCluster#diagnostics diagnostics} as a suppressed exception. While the class runs,
 * {@linkplain TestCluster#springProperties Spring Boot's properties} are system properties.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(BarnabasExtension.class)
@ResourceLock(Resources.SYSTEM_PROPERTIES)
public @interface BarnabasTest {
  /** The number of nodes, 1 to 5. */
  int nodes() default 1;

  /** The topics to create. */
  String[] topics() default {};

  /** The number of partitions of each of these topics. */
  int partitions() default 1;

  /**
   * YAML files to {@linkplain TestCluster#apply apply} before the class's first test. A relative
   * path starts at the working directory, as in {@code src/test/resources/kafka.yaml}.
   */
  String[] apply() default {};

  /** Settings of all nodes, each as {@code name=value}. */
  String[] settings() default {};

  /** Users for SASL PLAIN, each as {@code name=password}. */
  String[] users() default {};

  /** Whether clients connect with TLS. */
  boolean tls() default false;

  /** Whether the nodes serve the schema registry. */
  boolean schemaRegistry() default false;

  /** The timeout in seconds for each operation that waits for the cluster. */
  int timeoutSeconds() default 60;

  /**
   * Whether one cluster serves all classes of the test run that share it and have the same nodes,
   * settings, users, TLS, registry and timeout. They see each other's topics and groups.
   */
  boolean shared() default false;
}
