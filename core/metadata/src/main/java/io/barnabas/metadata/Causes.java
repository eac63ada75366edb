package io.barnabas.metadata;

import java.util.List;

/**
 * Why a partition changed. One change can have several causes, such as two brokers that are fenced
 * together.
 *
 * @param general the cause of all that has none of its own
 * @param ofReplicas why single replicas lost their leadership, left the ISR or joined it
 */
public record Causes(Cause general, List<Cause> ofReplicas) {
  /** The causes of a record that was stored without any. */
  public static final Causes UNRECORDED = of(Cause.UNRECORDED);

  public Causes {
    ofReplicas = List.copyOf(ofReplicas);
  }

  public static Causes of(Cause only) {
    return new Causes(only, List.of());
  }

  public static Causes of(Cause.Type type) {
    return of(Cause.of(type));
  }

  public static Causes of(Cause.Type type, int node) {
    return of(Cause.of(type, node));
  }

  /** The cause of what happened to a replica. */
  public Cause about(int replica) {
    for (Cause each : ofReplicas) {
      if (each.node() == replica) {
        return each;
      }
    }
    return general;
  }

  void write(RecordOutput out) {
    general.write(out);
    out.list(ofReplicas, (each, cause) -> cause.write(each));
  }

  static Causes read(RecordInput in) {
    return new Causes(Cause.read(in), in.list(Cause::read));
  }
}
