package io.barnabas.world.simulated;

import java.util.Locale;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs the tests of a class without the machine's language, as the program does: Kafka's SCRAM
 * classes write numbers in the digits of the JVM's language, which their other side cannot read.
 */
public final class NodeLanguage implements BeforeAllCallback, AfterAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    Locale.setDefault(Locale.ROOT);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    Locale.setDefault(Locale.of(System.getProperty("user.language", "")));
  }
}
