package io.barnabas.cli;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares that a test runs a command that a finding suggests. {@link Operator} fails the test if
 * it does not, and {@code AdviceCoverageTest} fails if a suggested command has no such test.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Repeatable(Follows.All.class)
public @interface Follows {
  /** The name of the finding's cause. */
  String cause();

  /** The command without its arguments, such as {@code cluster remove-broker}. */
  String command();

  /** The simple name of the class whose source suggests the command. */
  String in();

  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.METHOD)
  @interface All {
    Follows[] value();
  }
}
