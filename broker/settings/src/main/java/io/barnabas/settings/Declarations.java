package io.barnabas.settings;

import io.barnabas.settings.Setting.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one feature, and the checks that involve several of them. Immutable.
 *
 * <pre>{@code
 * private static final Declarations.Builder DECLARE = new Declarations.Builder();
 *
 * static final Setting<Integer> MAX_SIZE =
 *     DECLARE.ofInt("group.max.size", 100, atLeast(1)).doc("The most members of a group.");
 *
 * public static final Declarations ALL = DECLARE.build();
 * }</pre>
 *
 * <p>The feature reads the value with {@code settings.get(MAX_SIZE)}. Once {@code ALL} is in the
 * node's {@link SettingCatalog}, its settings are validated, described to clients and documented.
 */
public final class Declarations {
  private final List<Setting<?>> settings;
  private final List<Check> checks;

  /**
   * Validates several settings together. It may also store a parsed result, which {@link
   * NodeSettings#part} later returns.
   */
  @FunctionalInterface
  public interface Check {
    /**
     * Runs the check. If it fails, the exception's message must name the invalid setting before any
     * other, because the error is attributed to the first one named.
     */
    void run(SettingsReader reader) throws SettingsException;
  }

  private Declarations(List<Setting<?>> settings, List<Check> checks) {
    this.settings = List.copyOf(settings);
    this.checks = List.copyOf(checks);
  }

  /** Combines the declarations of several features. Their checks run in the given order. */
  public static Declarations of(Declarations... several) {
    List<Setting<?>> settings = new ArrayList<>();
    List<Check> checks = new ArrayList<>();
    for (Declarations each : several) {
      settings.addAll(each.settings);
      checks.addAll(each.checks);
    }
    return new Declarations(settings, checks);
  }

  /**
   * Creates a validator for a string setting from a check that throws {@link ConfigException}. The
   * reference page shows {@code form} as the valid values.
   */
  public static Validator like(String form, BiConsumer<String, String> check) {
    return LambdaValidator.with((name, value) -> check.accept(name, (String) value), () -> form);
  }

  /**
   * Creates a validator for a numeric setting. Unlike Kafka's ranges, it also accepts an unset
   * value.
   */
  public static Validator number(String form, LongPredicate isValid, String demand) {
    return LambdaValidator.with(
        (name, value) -> {
          if (value instanceof Number number && !isValid.test(number.longValue())) {
            throw new ConfigException(name, value, "Value must be " + demand);
          }
        },
        () -> form);
  }

  List<Setting<?>> settings() {
    return settings;
  }

  List<Check> checks() {
    return checks;
  }

  /**
   * Collects a feature's settings during the static initialization of the class that declares them.
   */
  public static final class Builder {
    private final List<Setting<?>> settings = new ArrayList<>();
    private final Scope[] scopes;
    private boolean isBuilt;

    /**
     * Creates a builder whose settings may all be overridden in the given scopes, such as for one
     * listener.
     */
    public Builder(Scope... scopes) {
      this.scopes = scopes.clone();
    }

    public Setting.Builder<Integer> ofInt(String name, int byDefault, Validator validator) {
      return of(
          name, ConfigDef.Type.INT, byDefault, validator, value -> (Integer) value.orElseThrow());
    }

    public Setting.Builder<Integer> ofShort(String name, int byDefault, Validator validator) {
      return of(
          name,
          ConfigDef.Type.SHORT,
          (short) byDefault,
          validator,
          value -> ((Short) value.orElseThrow()).intValue());
    }

    public Setting.Builder<Long> ofLong(
        String name, long byDefault, @Nullable Validator validator) {
      return of(
          name, ConfigDef.Type.LONG, byDefault, validator, value -> (Long) value.orElseThrow());
    }

    public Setting.Builder<Double> ofDouble(
        String name, double byDefault, @Nullable Validator validator) {
      return of(
          name, ConfigDef.Type.DOUBLE, byDefault, validator, value -> (Double) value.orElseThrow());
    }

    public Setting.Builder<Boolean> ofBoolean(String name, boolean byDefault) {
      return of(
          name, ConfigDef.Type.BOOLEAN, byDefault, null, value -> (Boolean) value.orElseThrow());
    }

    /** Declares a string setting that accepts any text. Surrounding blanks are trimmed. */
    public Setting.Builder<String> ofString(String name, String byDefault) {
      return ofString(name, byDefault, null);
    }

    /** Declares a string setting with a validator. Surrounding blanks are trimmed. */
    public Setting.Builder<String> ofString(
        String name, String byDefault, @Nullable Validator validator) {
      return of(
          name, ConfigDef.Type.STRING, byDefault, validator, value -> (String) value.orElseThrow());
    }

    /** Declares a setting whose value is a comma-separated list of any strings. */
    public Setting.Builder<List<String>> ofList(String name, String byDefault) {
      return ofList(name, byDefault, null);
    }

    /** Declares a setting whose value is a comma-separated list that the validator checks. */
    public Setting.Builder<List<String>> ofList(
        String name, String byDefault, @Nullable Validator validator) {
      return of(
          name,
          ConfigDef.Type.LIST,
          byDefault,
          validator,
          value ->
              ((List<?>) value.orElseThrow())
                  .stream().map(each -> each.toString().trim()).toList());
    }

    /** Declares a password setting, which has no default and whose value is never shown. */
    public Setting.Builder<Optional<Password>> ofPassword(String name) {
      return of(
          name, ConfigDef.Type.PASSWORD, null, null, value -> value.map(Password.class::cast));
    }

    /** Declares an int setting without a default. */
    public Setting.Builder<Optional<Integer>> optionalInt(String name, Validator validator) {
      return of(name, ConfigDef.Type.INT, null, validator, value -> value.map(Integer.class::cast));
    }

    /** Declares a long setting without a default. */
    public Setting.Builder<Optional<Long>> optionalLong(String name, Validator validator) {
      return of(name, ConfigDef.Type.LONG, null, validator, value -> value.map(Long.class::cast));
    }

    /** Declares a boolean setting without a default. */
    public Setting.Builder<Optional<Boolean>> optionalBoolean(String name) {
      return of(name, ConfigDef.Type.BOOLEAN, null, null, value -> value.map(Boolean.class::cast));
    }

    <T> Setting.Builder<T> of(
        String name,
        ConfigDef.Type type,
        @Nullable Object byDefault,
        @Nullable Validator validator,
        Function<Optional<Object>, T> convert) {
      return new Setting.Builder<>(this, name, type, byDefault, validator, convert).per(scopes);
    }

    <T> Setting<T> add(Setting<T> setting) {
      if (isBuilt) {
        throw new IllegalStateException(setting + " is declared after build()");
      }
      settings.add(setting);
      return setting;
    }

    /**
     * Returns the collected settings with the checks that involve several of them, which run in the
     * given order. No setting may be declared afterwards.
     */
    public Declarations build(Check... checks) {
      isBuilt = true;
      return new Declarations(settings, List.of(checks));
    }
  }
}
