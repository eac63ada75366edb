package io.barnabas.conformance;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.TestWatcher;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/** Notes test classes of which all tests pass on Apache Kafka, in a run on Kafka alone. */
final class NotesAgreement implements TestWatcher, AfterAllCallback {
  /** What became of a class's tests. */
  private static final class Outcome {
    private final Set<Method> passed = new HashSet<>();
    private boolean hasFailed;
  }

  private static Outcome outcome(ExtensionContext context) {
    return context
        .getRoot()
        .getStore(Namespace.create(NotesAgreement.class))
        .computeIfAbsent(context.getRequiredTestClass(), _ -> new Outcome(), Outcome.class);
  }

  @Override
  public void testSuccessful(ExtensionContext context) {
    outcome(context).passed.add(context.getRequiredTestMethod());
  }

  /** A test that is not for Kafka counts as passed, but not one whose client is missing. */
  @Override
  public void testAborted(ExtensionContext context, @Nullable Throwable cause) {
    if (String.valueOf(cause).contains(ForeignClient.MISSING)) {
      outcome(context).hasFailed = true;
    } else {
      outcome(context).passed.add(context.getRequiredTestMethod());
    }
  }

  @Override
  public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
    outcome(context).hasFailed = true;
  }

  @Override
  public void afterAll(ExtensionContext context) {
    Class<?> test = context.getRequiredTestClass();
    Outcome outcome = outcome(context);
    if (Kind.isKafkaAlone()
        && !outcome.hasFailed
        && outcome.passed.containsAll(
            AnnotationSupport.findAnnotatedMethods(
                test, Testable.class, HierarchyTraversalMode.TOP_DOWN))) {
      KafkaAgreement.note(test);
    }
  }
}
