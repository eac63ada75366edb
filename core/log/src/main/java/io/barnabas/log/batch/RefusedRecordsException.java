package io.barnabas.log.batch;

import java.util.List;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** A produce request's batch that holds bad records; nothing of it was appended. */
public final class RefusedRecordsException extends ApiException {
  private final Errors error;
  private final transient List<RecordError> records;

  RefusedRecordsException(Errors error, String message, List<RecordError> records) {
    super(message);
    this.error = error;
    this.records = List.copyOf(records);
  }

  public Errors error() {
    return error;
  }

  public List<RecordError> records() {
    return records;
  }

  /**
   * One bad record.
   *
   * @param batchIndex the record's place in the batch, from 0
   */
  public record RecordError(int batchIndex, String message) {}
}
