package io.barnabas.schemas.state;

/** Names one version of a {@link Subject#qualified} subject. */
public record VersionKey(String subject, int version) implements Comparable<VersionKey> {
  public String context() {
    return Subject.of(subject).context();
  }

  @Override
  public int compareTo(VersionKey other) {
    int bySubject = subject.compareTo(other.subject);
    return bySubject != 0 ? bySubject : Integer.compare(version, other.version);
  }
}
