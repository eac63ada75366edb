package io.barnabas.groups.offset;

import org.apache.kafka.common.message.OffsetCommitResponseData;

/**
 * The response to a commit that counts as a reset, and is therefore audited. Only the coordinator
 * can tell such a commit from a consumer's ordinary work. Clients see no difference.
 */
public final class ResetResponse extends OffsetCommitResponseData {
  public ResetResponse(OffsetCommitResponseData response) {
    setTopics(response.topics());
  }
}
