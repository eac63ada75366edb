package io.barnabas.schemas.state;

import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The metadata and the rules of a schema. An absent part is inherited from the previous version,
 * whereas a present but empty part is not.
 */
public record DataContract(Optional<Metadata> metadata, Optional<RuleSet> ruleSet) {
  /** The metadata property that, if present, the registry sets to the version's number. */
  private static final String VERSION = "confluent:version";

  public Optional<String> property(String name) {
    return metadata.flatMap(each -> each.property(name));
  }

  /** Returns this contract with its absent metadata or rules taken from the other contract. */
  public DataContract inheriting(DataContract other) {
    return new DataContract(metadata.or(other::metadata), ruleSet.or(other::ruleSet));
  }

  DataContract overriddenBy(DataContract other) {
    return new DataContract(
        merged(metadata, other.metadata, Metadata::overriddenBy),
        merged(ruleSet, other.ruleSet, RuleSet::overriddenBy));
  }

  private static <T> Optional<T> merged(
      Optional<T> first, Optional<T> second, BinaryOperator<T> merge) {
    return Stream.concat(first.stream(), second.stream()).reduce(merge);
  }

  /** Whether the metadata names this version number. */
  public boolean namesVersion(int version) {
    return property(VERSION).equals(Optional.of(Integer.toString(version)));
  }

  /**
   * Returns this contract with its {@code confluent:version} property, if it has one, set to the
   * given version number.
   */
  public DataContract ofVersion(int version) {
    return property(VERSION).isEmpty()
        ? this
        : new DataContract(
            metadata.map(each -> each.withProperty(VERSION, Integer.toString(version))), ruleSet);
  }

  /** Whether both have the same tags, properties and rules, apart from the version number. */
  public boolean isEquivalentTo(DataContract other) {
    return unversioned().equals(other.unversioned())
        && ruleSet.orElse(RuleSet.EMPTY).equals(other.ruleSet.orElse(RuleSet.EMPTY));
  }

  private Metadata unversioned() {
    return metadata.orElse(Metadata.EMPTY).withoutProperty(VERSION);
  }
}
