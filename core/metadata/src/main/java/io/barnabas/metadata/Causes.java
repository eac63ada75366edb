package io.barnabas.metadata;

import java.util.List;

/**
 * Why a partition changed. One change can have several causes, such as two brokers that are fenced
 * together.
 *
 * @param general the cause of every part of the change that has no replica-specific cause
 * @param ofReplicas why individual replicas lost their leadership, left the ISR or joined it
 */
public record Causes(Cause general, List<Cause> ofReplicas) {
  /** The placeholder for a metadata record that was stored without causes. */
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

  /**
   * Returns the cause of what happened to a replica: its specific cause if there is one, and
   * otherwise the general one.
   */
  public Cause causeForReplica(int replica) {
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
