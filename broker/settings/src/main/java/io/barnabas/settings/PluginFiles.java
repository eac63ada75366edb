package io.barnabas.settings;

import java.util.List;
import org.apache.kafka.common.config.provider.ConfigProvider;

/** Gives the checks of the settings access to the jars of plug-ins. Every method reads files. */
public interface PluginFiles {
  /**
   * Checks that the classes exist, without running any of their code.
   *
   * @param path the value of plugin.path
   * @throws SettingsException for the first class that is missing or implements the wrong interface
   */
  void checkClasses(List<String> path, List<PluginSettings.NamedClass> classes)
      throws SettingsException;

  /**
   * Creates a config provider, which the caller must configure and close. Its methods throw a
   * ConfigException if the plug-in fails.
   *
   * @param path the value of plugin.path
   */
  ConfigProvider newConfigProvider(List<String> path, PluginSettings.NamedClass provider)
      throws SettingsException;
}
