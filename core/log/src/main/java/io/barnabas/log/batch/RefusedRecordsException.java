package io.barnabas.log.batch;

import java.util.List;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Thrown when a produced batch contains invalid records, with an error for each of them. Nothing of
 * the batch was appended.
 */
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
   * The error of one invalid record in a batch.
   *
   * @param batchIndex the record's index in the batch, counted from 0
   */
  public record RecordError(int batchIndex, String message) {}
}
