package io.barnabas.metadata;

/**
 * Why a partition is no longer copied.
 *
 * @param offset the log end offset here; -1 if it is not known
 * @param sourceOffset where the source diverges, its log start offset, or a transaction's first
 *     offset; otherwise -1
 */
public record MirrorStop(Reason reason, long offset, long sourceOffset) {
  /** The ordinals are stored, so new reasons go to the end. */
  public enum Reason {
    TRUNCATED,
    RECREATED,
    DELETED_BEFORE_COPIED,
    INVALID_BATCH,
    MARKER_MISSED
  }

  /** The cause and the way out, as sentences for the operator. */
  public String inWords() {
    String cause =
        switch (reason) {
          case TRUNCATED ->
              ("The source truncated its log. This copy ends at %s, and differs from offset %s on,"
                      + " or earlier if the source has deleted the records before that.")
                  .formatted(offset, sourceOffset);
          case RECREATED -> "The topic was deleted and created again at the source.";
          case DELETED_BEFORE_COPIED ->
              ("The source deleted the offsets from %s up to %s before they were copied. If no"
                      + " transaction is open here and the last upgrade is finalized, resume the"
                      + " mirror to skip them.")
                  .formatted(offset, sourceOffset);
          case MARKER_MISSED ->
              ("The source may have compacted away the marker of the transaction at offset %s,"
                      + " which may have been committed.")
                  .formatted(sourceOffset);
          case INVALID_BATCH ->
              "The source's batch at offset %s cannot be copied. Resume the mirror to retry."
                  .formatted(offset);
        };
    return cause
        + " To copy the topic again, delete it here. "
        + (reason == Reason.MARKER_MISSED
            ? "To keep it and abort the transaction, promote it with --force --abort-unresolved."
            : "To keep it as it is, promote it with --force.");
  }
}
