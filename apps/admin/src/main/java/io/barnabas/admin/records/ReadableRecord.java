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

  /** Empty if there is nothing to decode. */
  public Optional<Decoded> key() {
    key = key.or(() -> decoder.keys().flatMap(it -> it.decode(raw)));
    return key;
  }

  /** Empty if there is nothing to decode. */
  public Optional<Decoded> value() {
    value = value.or(() -> decoder.values().flatMap(it -> it.decode(raw)));
    return value;
  }

  /** Why a part that was needed so far could not be decoded. */
  public Optional<String> problem() {
    return value.flatMap(Decoded::problem).or(() -> key.flatMap(Decoded::problem));
  }

  /** Whether decoding has taken any work so far. */
  boolean wasDecoded() {
    return key.isPresent() || value.isPresent();
  }
}
