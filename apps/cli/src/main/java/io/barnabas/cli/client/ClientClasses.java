package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.plugins.ClientPlugins;
import io.barnabas.settings.SettingsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.JaasUtils;

/** Finds the classes that a client's settings name and Barnabas lacks, such as a login handler. */
public final class ClientClasses {
  private static final Pattern NAMES_CLASSES =
      Pattern.compile(".*\\.class(es)?|security\\.providers|metric\\.reporters");

  /** How Kafka's clients, JAAS and the JVM report a missing class. */
  private static final Pattern MISSING_CLASS =
      Pattern.compile(
          "Class \\S+ (could not|cannot) be found|No LoginModule found|ClassNotFoundException"
              + "|NoClassDefFoundError|Could not load config provider class");

  private ClientClasses() {}

  /**
   * Returns the context class loader that clients with these settings need. Returns empty if no
   * jars of the user have any of the classes, which may be meant for other programs.
   */
  static Optional<ClassLoader> findLoader(Map<String, String> settings) {
    List<String> names = new ArrayList<>(loginModules(settings));
    settings.forEach((name, value) -> {
      if (NAMES_CLASSES.matcher(name).matches()) {
        names.addAll(List.of(value.split("\\s*,\\s*", -1)));
      }
    });
    ClassLoader own = ClientClasses.class.getClassLoader();
    names.removeIf(
        name -> name.isEmpty() || own.getResource(name.replace('.', '/') + ".class") != null);
    if (names.isEmpty()) {
      return Optional.empty();
    }
    try {
      return ClientPlugins.findLoader(
          names, Objects.requireNonNullElse(System.getenv("CLASSPATH"), ""));
    } catch (SettingsException e) {
      throw new AdminException(String.valueOf(e.getMessage()), e);
    }
  }

  private static List<String> loginModules(Map<String, String> settings) {
    if (!settings.getOrDefault(ClientFile.PROTOCOL, "").startsWith("SASL")) {
      return List.of();
    }
    String text = settings.get(SaslConfigs.SASL_JAAS_CONFIG);
    if (text != null) {
      return List.of(text.strip().split("\\s", 2)[0]);
    }
    return System.getProperty(JaasUtils.JAVA_LOGIN_CONFIG_PARAM) == null
        ? List.of()
        : Stream.ofNullable(
                Configuration.getConfiguration().getAppConfigurationEntry("KafkaClient"))
            .flatMap(Stream::of)
            .map(AppConfigurationEntry::getLoginModuleName)
            .toList();
  }

  /** Returns the advice to append to an error message, which is empty unless a class is missing. */
  public static String advice(String message) {
    return MISSING_CLASS.matcher(message).find() ? " " + ClientPlugins.advice() : "";
  }
}
