package io.barnabas.schemas.state;

import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** The metadata and the rules of a schema. An absent part is inherited, and an empty one is not. */
public record DataContract(Optional<Metadata> metadata, Optional<RuleSet> ruleSet) {
  /** If a version has this property, the registry sets it to the version's number. */
  private static final String VERSION = "confluent:version";

  public Optional<String> property(String name) {
    return metadata.flatMap(each -> each.property(name));
  }

  /** Takes each part that is absent here from the other. */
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

  /** The contract as a new version with this number stores it. */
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
