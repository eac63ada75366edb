package io.barnabas.metadata;

/**
 * Why a mirror has stopped copying a partition.
 *
 * @param offset the log end offset of the local copy; -1 if it is not known
 * @param sourceOffset depending on the reason, where the source diverges, its log start offset, or
 *     a transaction's first offset; otherwise -1
 */
public record MirrorStop(Reason reason, long offset, long sourceOffset) {
  /**
   * The reasons for which a mirror stops copying a partition. The ordinals are stored, so new
   * reasons must be added at the end.
   */
  public enum Reason {
    TRUNCATED,
    RECREATED,
    DELETED_BEFORE_COPIED,
    INVALID_BATCH,
    MARKER_MISSED
  }

  /**
   * Returns sentences for the operator that say why the copying has stopped and what to do about
   * it.
   */
  public String inWords() {
    String cause =
        switch (reason) {
          case TRUNCATED ->
              ("The source truncated its log. This copy ends at %s, and may differ from offset %s"
                      + " on, or earlier if the source has deleted the records before that.")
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
