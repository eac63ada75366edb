package io.barnabas.schemas.state;

/** A schema's ID. The same number can stand for different schemas in different contexts. */
public record SchemaId(int number, String context) implements Comparable<SchemaId> {
  @Override
  public int compareTo(SchemaId other) {
    int byNumber = Integer.compare(number, other.number);
    return byNumber != 0 ? byNumber : context.compareTo(other.context);
  }
}
