package io.barnabas.admin.records;

import io.barnabas.admin.schemas.Decoded;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A record whose key and value are decoded when they are first needed. Not thread-safe. */
public final class ReadableRecord {
  private final ConsumerRecord<byte[], byte[]> raw;
  private final RecordDecoder decoder;
  private Optional<Decoded> key = Optional.empty();
  private Optional<Decoded> value = Optional.empty();

  ReadableRecord(ConsumerRecord<byte[], byte[]> raw, RecordDecoder decoder) {
    this.raw = raw;
    this.decoder = decoder;
  }

  public ConsumerRecord<byte[], byte[]> raw() {
    return raw;
  }

  /**
   * Returns the decoded key, which is decoded at the first call. Empty if no format is chosen, or
   * the key is null or names no schema.
   */
  public Optional<Decoded> key() {
    key = key.or(() -> decoder.keys().flatMap(it -> it.decode(raw)));
    return key;
  }

  /**
   * Returns the decoded value, which is decoded at the first call. Empty if no format is chosen, or
   * the value is null or names no schema.
   */
  public Optional<Decoded> value() {
    value = value.or(() -> decoder.values().flatMap(it -> it.decode(raw)));
    return value;
  }

  /**
   * Returns why the value or the key could not be decoded, considering only those that have been
   * requested so far.
   */
  public Optional<String> problem() {
    return value.flatMap(Decoded::problem).or(() -> key.flatMap(Decoded::problem));
  }

  /** Returns whether decoding of the key or the value has been attempted so far. */
  boolean wasDecoded() {
    return key.isPresent() || value.isPresent();
  }
}
