package io.barnabas.conformance;

import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** The single brokers that a test class is to run on. */
final class WantedSubjects implements ArgumentsProvider {
  @Override
  public Stream<Arguments> provideArguments(
      ParameterDeclarations parameters, ExtensionContext context) {
    return SubjectKind.wanted().map(Subject::of).map(Arguments::of);
  }

  /** The clusters that a test class is to run on. */
  static final class Clusters implements ArgumentsProvider {
    @Override
    public Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      return SubjectKind.wanted().map(ClusterSubject::of).map(Arguments::of);
    }
  }

  /** The kinds of brokers that a test class is to start itself. */
  static final class Kinds implements ArgumentsProvider {
    @Override
    public Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      return SubjectKind.wanted().map(Arguments::of);
    }
  }
}
