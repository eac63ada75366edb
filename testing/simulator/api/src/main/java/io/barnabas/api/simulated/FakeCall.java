package io.barnabas.api.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.ClientActivity;
import io.barnabas.net.StoredRecords;
import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * A request of one client. Its response is what the client reads: written in the call's version,
 * records included, and read again. Records must have been fsynced to disk before the response.
 */
public final class FakeCall implements Call {
  private final short version;
  private final String clientId;
  private final Access access;
  private final CompletableFuture<ApiMessage> sent = new CompletableFuture<>();
  private final CompletableFuture<String> end = new CompletableFuture<>();
  private final AtomicBoolean ended = new AtomicBoolean();
  private CompletableFuture<?> held = CompletableFuture.completedFuture(null);
  private long heldNanos;
  private ClientActivity activity = ClientActivity.NONE;
  private boolean disconnected;
  private @Nullable Runnable onDisconnect;
  private @Nullable Runnable onDrain;

  public FakeCall(int version) {
    this(version, "test");
  }

  public FakeCall(int version, String clientId) {
    this(version, clientId, Access.UNLIMITED);
  }

  public FakeCall(int version, String clientId, Access access) {
    this.version = (short) version;
    this.clientId = clientId;
    this.access = access;
  }

  /** Waits for the response. */
  public <A extends ApiMessage> A await(Class<A> type) {
    return type.cast(sent.join());
  }

  public boolean hasResponded() {
    return sent.isDone();
  }

  /** Waits until the call ends without a response: "nothing", or why the connection is closed. */
  public String awaitEnd() {
    return end.join();
  }

  /** The client goes away. */
  public void disconnect() {
    disconnected = true;
    if (onDisconnect != null) {
      onDisconnect.run();
    }
  }

  /** The node stops. */
  public void drain() {
    if (onDrain != null) {
      onDrain.run();
    }
  }

  @Override
  public void onDrain(Runnable action) {
    onDrain = action;
  }

  @Override
  public short version() {
    return version;
  }

  @Override
  public String clientId() {
    return clientId;
  }

  @Override
  public Client client() {
    InetSocketAddress nowhere = InetSocketAddress.createUnresolved("client", 1);
    return new Client(1, "PLAINTEXT", nowhere, nowhere);
  }

  @Override
  public Access access() {
    return access;
  }

  /** Has the handler take its notes about the client here. */
  public void noteIn(ClientActivity notes) {
    activity = notes;
  }

  @Override
  public ClientActivity activity() {
    return activity;
  }

  /** Whether the connection's next request would be read. */
  public boolean isHeld() {
    return !held.isDone();
  }

  /** Nothing else is read, and the message stays as it is. */
  @Override
  public void pauseReadingUntil(CompletionStage<?> done) {
    held = done.toCompletableFuture();
  }

  /** For how long the connection's next request would wait. */
  public long heldNanos() {
    return heldNanos;
  }

  @Override
  public void pauseReadingFor(long nanos) {
    heldNanos = nanos;
  }

  @Override
  public void respond(ApiMessage response) {
    assertThat(ended.compareAndSet(false, true)).as("answered once").isTrue();
    if (response instanceof FetchResponseData fetched) {
      take(fetched);
    }
    ObjectSerializationCache cache = new ObjectSerializationCache();
    ByteBuffer bytes = ByteBuffer.allocate(response.size(cache, version));
    response.write(new ByteBufferAccessor(bytes), cache, version);
    ApiMessage read = newLike(response);
    read.read(new ByteBufferAccessor(bytes.flip()), version);
    sent.complete(read);
  }

  private static ApiMessage newLike(ApiMessage message) {
    try {
      return message.getClass().getDeclaredConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  private void take(FetchResponseData response) {
    for (FetchableTopicResponse topic : response.responses()) {
      for (PartitionData partition : topic.partitions()) {
        if (partition.records() instanceof StoredRecords stored) {
          partition.setRecords(disconnected ? MemoryRecords.EMPTY : read(stored));
          stored.close();
        }
      }
    }
  }

  private static MemoryRecords read(StoredRecords stored) {
    ByteBuffer bytes = ByteBuffer.allocate(stored.sizeInBytes());
    try {
      for (FileRegion region : stored.regions()) {
        assertThat(region.position() + region.length())
            .as("what was forced of the file")
            .isLessThanOrEqualTo(TrackedWorld.fsyncedBytes(region.file()));
        bytes.limit(bytes.position() + region.length());
        region.copyTo(bytes, 0);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertThat(bytes.position()).isEqualTo(stored.sizeInBytes());
    return MemoryRecords.readableRecords(bytes.flip());
  }

  @Override
  public void respondNothing() {
    assertThat(ended.compareAndSet(false, true)).as("answered once").isTrue();
    end.complete("nothing");
  }

  @Override
  public void close(String reason) {
    assertThat(ended.compareAndSet(false, true)).as("answered once").isTrue();
    end.complete(reason);
  }

  @Override
  public void onDisconnect(Runnable action) {
    onDisconnect = action;
    if (disconnected) {
      action.run();
    }
  }
}
