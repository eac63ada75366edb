package io.barnabas.settings;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of one setting, and the key that reads its value. Immutable.
 *
 * @param <T> the type of the value
 */
public final class Setting<T> {
  /** Where a setting may be given besides under its own name. */
  public enum Scope {
    /** For one listener, as {@code listener.name.LISTENER.setting}. */
    LISTENER,
    /**
     * For one SASL mechanism of a listener, as {@code listener.name.LISTENER.MECHANISM.setting}.
     */
    MECHANISM
  }

  /**
   * The topic setting whose default a node setting supplies.
   *
   * @param unit the time unit of the node setting, if its value must be converted to milliseconds
   */
  record TopicDefault(String name, Optional<TimeUnit> unit) {}

  private final ConfigKey key;
  private final ConfigDef.Type shownType;
  private final Function<Optional<Object>, T> convert;
  private final boolean isLive;
  private final Set<Scope> scopes;
  private final Optional<String> alias;
  private final Optional<TopicDefault> topicDefault;
  private final Optional<LongUnaryOperator> nearest;
  private final Optional<Function<Values, T>> computedDefault;

  private Setting(Builder<T> from, ConfigKey key) {
    this.key = key;
    shownType = from.namesClass ? ConfigDef.Type.CLASS : key.type;
    convert = from.convert;
    isLive = from.isLive;
    scopes = Set.copyOf(from.scopes);
    alias = from.alias;
    topicDefault = from.topicDefault;
    nearest = from.nearest;
    computedDefault = from.computedDefault;
  }

  /** Kafka's name of the setting. */
  public String name() {
    return key.name;
  }

  public String nameFor(String listener) {
    return ListenerSetting.prefix(listener) + key.name;
  }

  public String nameFor(String listener, String mechanism) {
    return ListenerSetting.prefix(listener) + mechanism.toLowerCase(Locale.ROOT) + "." + key.name;
  }

  @Override
  public String toString() {
    return key.name;
  }

  ConfigKey key() {
    return key;
  }

  ConfigDef.Type shownType() {
    return shownType;
  }

  T convert(Optional<Object> parsed) {
    return convert.apply(parsed);
  }

  boolean isLive() {
    return isLive;
  }

  boolean has(Scope scope) {
    return scopes.contains(scope);
  }

  Optional<String> alias() {
    return alias;
  }

  Optional<TopicDefault> topicDefault() {
    return topicDefault;
  }

  Optional<Function<Values, T>> computedDefault() {
    return computedDefault;
  }

  /**
   * Returns the valid number that replaces a given number which only Kafka accepts. Empty if the
   * value needs no replacement.
   */
  Optional<String> nearest(String value) {
    if (nearest.isEmpty() || !value.trim().matches("-?[0-9]{1,18}")) {
      return Optional.empty();
    }
    long given = Long.parseLong(value.trim());
    long used = nearest.get().applyAsLong(given);
    return used == given ? Optional.empty() : Optional.of(Long.toString(used));
  }

  /** The reason why a value is invalid; empty if it is valid. */
  Optional<String> problem(String value) {
    try {
      Object parsed = ConfigDef.parseType(key.name, value, key.type);
      if (parsed instanceof List<?> list) {
        // A repeated element counts once, as in Kafka.
        parsed = list.stream().distinct().toList();
      }
      if (key.validator != null) {
        key.validator.ensureValid(key.name, parsed);
      }
      return Optional.empty();
    } catch (ConfigException e) {
      return typo(value).or(() -> Optional.of(SettingsException.sentence(e)));
    }
  }

  /**
   * Returns a sentence about a likely typo in a value, or empty if there is none. Passwords are
   * never examined.
   */
  Optional<String> typo(String value) {
    return key.type == ConfigDef.Type.PASSWORD ? Optional.empty() : ValueTypos.in(key.name, value);
  }

  /** An unfinished declaration of a setting. Calling {@link #doc} completes it. */
  public static final class Builder<T> {
    private final Declarations.Builder owner;
    private final String name;
    private final ConfigDef.Type type;
    private final @Nullable Object defaultValue;
    private final @Nullable Validator validator;
    private final Function<Optional<Object>, T> convert;
    private final Set<Scope> scopes = EnumSet.noneOf(Scope.class);
    private boolean isLive;
    private boolean isInternal;
    private boolean namesClass;
    private Optional<String> alias = Optional.empty();
    private Optional<TopicDefault> topicDefault = Optional.empty();
    private Optional<LongUnaryOperator> nearest = Optional.empty();
    private Optional<Function<Values, T>> computedDefault = Optional.empty();

    Builder(
        Declarations.Builder owner,
        String name,
        ConfigDef.Type type,
        @Nullable Object defaultValue,
        @Nullable Validator validator,
        Function<Optional<Object>, T> convert) {
      this.owner = owner;
      this.name = name;
      this.type = type;
      this.defaultValue = defaultValue;
      this.validator = validator;
      this.convert = convert;
    }

    /**
     * Marks the setting as dynamic, so that it can be changed while the node runs. Its feature must
     * read it from {@link LiveSettings#asOf}.
     */
    public Builder<T> live() {
      isLive = true;
      return this;
    }

    /** Allows the setting to be overridden for one listener or one SASL mechanism. */
    public Builder<T> per(Scope... where) {
      Collections.addAll(scopes, where);
      return this;
    }

    /** Accepts a second name that Apache Kafka has for the setting. */
    public Builder<T> alias(String otherName) {
      alias = Optional.of(otherName);
      return this;
    }

    /** Makes the setting the default of a topic setting, which also makes it dynamic. */
    public Builder<T> defaultOfTopics(String topicSetting) {
      topicDefault = Optional.of(new TopicDefault(topicSetting, Optional.empty()));
      return live();
    }

    /**
     * Makes the setting the default of a topic setting that is in milliseconds; a negative time
     * means no limit. If several settings do that, the first declared one with a value wins. As in
     * Kafka, only the one in milliseconds is dynamic.
     */
    public Builder<T> defaultOfTopics(String topicSetting, TimeUnit unit) {
      topicDefault = Optional.of(new TopicDefault(topicSetting, Optional.of(unit)));
      return unit == TimeUnit.MILLISECONDS ? live() : this;
    }

    /**
     * Maps numbers that Apache Kafka accepts but Barnabas does not to the nearest valid number.
     * Files use such numbers to mean "as much as possible".
     */
    public Builder<T> nearest(LongUnaryOperator valid) {
      nearest = Optional.of(valid);
      return this;
    }

    /** Computes the setting's default from other settings. */
    public Builder<T> unlessGiven(Function<Values, T> computed) {
      computedDefault = Optional.of(computed);
      return this;
    }

    /** Reports the setting's type to clients as CLASS. The named class is never loaded. */
    public Builder<T> namesClass() {
      namesClass = true;
      return this;
    }

    /**
     * Marks the setting as one of Kafka's internal settings, which DescribeConfigs lists only while
     * they are set.
     */
    public Builder<T> internal() {
      isInternal = true;
      return this;
    }

    /** Completes a declaration of medium importance. */
    public Setting<T> doc(String description) {
      return doc(Importance.MEDIUM, description);
    }

    /** Completes the declaration. The importance orders the reference page. */
    public Setting<T> doc(Importance importance, String description) {
      ConfigDef one = new ConfigDef();
      if (isInternal) {
        one.defineInternal(name, type, defaultValue, validator, importance, description);
      } else {
        one.define(name, type, defaultValue, validator, importance, description);
      }
      return owner.add(new Setting<>(this, Objects.requireNonNull(one.configKeys().get(name))));
    }
  }
}
