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

  /** Checks several settings together, and may keep what it has read as a part of the settings. */
  @FunctionalInterface
  public interface Check {
    /** Throws an exception with a sentence that names the invalid setting first. */
    void run(SettingsReader reader) throws SettingsException;
  }

  private Declarations(List<Setting<?>> settings, List<Check> checks) {
    this.settings = List.copyOf(settings);
    this.checks = List.copyOf(checks);
  }

  /** Several as one. Their checks run in this order. */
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
   * A validator of text, which throws {@link ConfigException}. The reference page shows the form.
   */
  public static Validator like(String form, BiConsumer<String, String> check) {
    return LambdaValidator.with((name, value) -> check.accept(name, (String) value), () -> form);
  }

  /** A validator of numbers that also accepts no value, unlike Kafka's ranges. */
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

  /** Collects the declarations while their class is initialized. */
  public static final class Builder {
    private final List<Setting<?>> settings = new ArrayList<>();
    private final Scope[] scopes;
    private boolean isBuilt;

    /** All of its settings may also be given in these scopes. */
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

    public Setting.Builder<Long> ofLong(String name, long byDefault, Validator validator) {
      return of(
          name, ConfigDef.Type.LONG, byDefault, validator, value -> (Long) value.orElseThrow());
    }

    public Setting.Builder<Double> ofDouble(String name, double byDefault, Validator validator) {
      return of(
          name, ConfigDef.Type.DOUBLE, byDefault, validator, value -> (Double) value.orElseThrow());
    }

    public Setting.Builder<Boolean> ofBoolean(String name, boolean byDefault) {
      return of(
          name, ConfigDef.Type.BOOLEAN, byDefault, null, value -> (Boolean) value.orElseThrow());
    }

    /** Any text, without the blanks around it. */
    public Setting.Builder<String> ofString(String name, String byDefault) {
      return ofString(name, byDefault, null);
    }

    /** Text of a certain form, without the blanks around it. */
    public Setting.Builder<String> ofString(
        String name, String byDefault, @Nullable Validator validator) {
      return of(
          name, ConfigDef.Type.STRING, byDefault, validator, value -> (String) value.orElseThrow());
    }

    /** Any elements, with commas between them. */
    public Setting.Builder<List<String>> ofList(String name, String byDefault) {
      return ofList(name, byDefault, null);
    }

    /** Certain elements, with commas between them. */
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

    /** A secret, which is never shown. */
    public Setting.Builder<Optional<Password>> ofPassword(String name) {
      return of(
          name, ConfigDef.Type.PASSWORD, null, null, value -> value.map(Password.class::cast));
    }

    /** A 32-bit number that has no value unless it is given. */
    public Setting.Builder<Optional<Integer>> optionalInt(String name, Validator validator) {
      return of(name, ConfigDef.Type.INT, null, validator, value -> value.map(Integer.class::cast));
    }

    /** A 64-bit number that has no value unless it is given. */
    public Setting.Builder<Optional<Long>> optionalLong(String name, Validator validator) {
      return of(name, ConfigDef.Type.LONG, null, validator, value -> value.map(Long.class::cast));
    }

    /** A switch that has no value unless it is given. */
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

    /** Ends the declarations. The checks run in this order. */
    public Declarations build(Check... checks) {
      isBuilt = true;
      return new Declarations(settings, List.of(checks));
    }
  }
}
