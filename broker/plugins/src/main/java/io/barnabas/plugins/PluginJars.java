package io.barnabas.plugins;

import io.barnabas.settings.PluginFiles;
import io.barnabas.settings.PluginSettings.NamedClass;
import io.barnabas.settings.SettingsException;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.ConfigProvider;

/**
 * Looks for plug-ins while the settings are read. That happens before a node has a {@code World},
 * so a config provider runs on the calling thread, with its own class loader.
 */
public final class PluginJars implements PluginFiles {
  @Override
  public void checkClasses(List<String> path, List<NamedClass> classes) throws SettingsException {
    try (PluginPath plugins = PluginPath.open(path)) {
      Set<String> checked = new HashSet<>();
      for (NamedClass named : classes) {
        if (plugins.find(named).getClassLoader() instanceof PluginLoader plugin
            && checked.add(named.className())) {
          new LibraryCheck(plugins, plugin, named).run();
        }
      }
    } catch (IOException e) {
      throw new SettingsException("The jars in plugin.path cannot be read: %s.".formatted(e));
    }
  }

  @Override
  public ConfigProvider newConfigProvider(List<String> path, NamedClass named)
      throws SettingsException {
    // The loader stays open, because threads that the provider leaves behind may still load
    // classes.
    PluginPath plugins = PluginPath.open(path);
    Class<?> type = plugins.find(named);
    PluginLoader loader = plugins.contextOf(List.of(named.className()));
    return new Provider(
        loader,
        named,
        call(loader, named, () -> (ConfigProvider) type.getConstructor().newInstance()));
  }

  private static <T> T call(PluginLoader loader, NamedClass named, Callable<T> call) {
    try {
      return loader.runAsContext(call);
    } catch (Exception | Error e) {
      throw new ConfigException(
          "The config provider of %s has failed: %s"
              .formatted(named.setting(), PluginCalls.describe(e)));
    }
  }

  /**
   * Turns every failure of a provider into the exception that the reader of the settings explains.
   */
  private record Provider(PluginLoader loader, NamedClass named, ConfigProvider plugin)
      implements ConfigProvider {
    @Override
    public void configure(Map<String, ?> parameters) {
      call(
          loader,
          named,
          () -> {
            plugin.configure(parameters);
            return true;
          });
    }

    @Override
    public ConfigData get(String path) {
      return call(loader, named, () -> Objects.requireNonNull(plugin.get(path), "no data"));
    }

    @Override
    public ConfigData get(String path, Set<String> keys) {
      return call(loader, named, () -> Objects.requireNonNull(plugin.get(path, keys), "no data"));
    }

    @Override
    public void close() {
      call(
          loader,
          named,
          () -> {
            plugin.close();
            return true;
          });
    }
  }
}
