package io.barnabas.bench.limits;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** Has one topic, and acknowledges its records without looking at them. No broker can be faster. */
final class DiscardingBroker implements Closeable {
  static final String TOPIC = "discarded";

  private static final int MAX_REQUEST_BYTES = 2 << 20;

  private final int partitions;
  private final ServerSocketChannel listener;
  private final InetSocketAddress address;
  private final Queue<IOException> failures = new ConcurrentLinkedQueue<>();

  DiscardingBroker(int partitions) throws IOException {
    this.partitions = partitions;
    listener =
        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    address = (InetSocketAddress) listener.getLocalAddress();
    Thread.ofPlatform().daemon().start(this::accept);
  }

  String bootstrapServer() {
    return address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  private void accept() {
    try {
      while (true) {
        SocketChannel client = listener.accept();
        Thread.ofPlatform().daemon().start(() -> serve(client));
      }
    } catch (ClosedChannelException _) {
      // The measure is over.
    } catch (IOException e) {
      failures.add(e);
    }
  }

  private void serve(SocketChannel client) {
    ByteBuffer frame = ByteBuffer.allocateDirect(MAX_REQUEST_BYTES);
    try (client) {
      client.setOption(StandardSocketOptions.TCP_NODELAY, true);
      while (true) {
        int length = fill(client, frame, Integer.BYTES).getInt();
        RequestHeader header = RequestHeader.parse(fill(client, frame, length));
        ResponseHeader back = header.toResponseHeader();
        ByteBuffer response =
            RequestUtils.serialize(
                back.data(), back.headerVersion(), respond(header, frame), header.apiVersion());
        ByteBuffer framed = ByteBuffer.allocate(Integer.BYTES + response.remaining());
        framed.putInt(response.remaining()).put(response).flip();
        while (framed.hasRemaining()) {
          client.write(framed);
        }
      }
    } catch (EOFException _) {
      // The client has ended.
    } catch (IOException e) {
      failures.add(e);
    }
  }

  private static ByteBuffer fill(SocketChannel from, ByteBuffer buffer, int bytes)
      throws IOException {
    buffer.clear().limit(bytes);
    while (buffer.hasRemaining()) {
      if (from.read(buffer) < 0) {
        throw new EOFException();
      }
    }
    return buffer.flip();
  }

  private ApiMessage respond(RequestHeader header, ByteBuffer body) throws IOException {
    return switch (header.apiKey()) {
      case API_VERSIONS -> versions();
      case METADATA -> metadata();
      case INIT_PRODUCER_ID -> new InitProducerIdResponseData().setProducerId(1);
      case PRODUCE ->
          acknowledge(new ProduceRequestData(new ByteBufferAccessor(body), header.apiVersion()));
      default -> throw new IOException("A producer has sent " + header.apiKey());
    };
  }

  /** Versions without topic IDs. librdkafka uses the present record format only if Fetch has it. */
  private static ApiVersionsResponseData versions() {
    ApiVersionsResponseData response = new ApiVersionsResponseData();
    response.apiKeys().add(upTo(ApiKeys.API_VERSIONS, ApiKeys.API_VERSIONS.latestVersion()));
    response.apiKeys().add(upTo(ApiKeys.METADATA, 9));
    response.apiKeys().add(upTo(ApiKeys.INIT_PRODUCER_ID, 4));
    response.apiKeys().add(upTo(ApiKeys.PRODUCE, 9));
    response.apiKeys().add(upTo(ApiKeys.FETCH, 11));
    return response;
  }

  private static ApiVersion upTo(ApiKeys api, int version) {
    return new ApiVersion().setApiKey(api.id).setMaxVersion((short) version);
  }

  private MetadataResponseData metadata() {
    MetadataResponseTopic topic = new MetadataResponseTopic().setName(TOPIC);
    for (int index = 0; index < partitions; index++) {
      topic
          .partitions()
          .add(
              new MetadataResponsePartition()
                  .setPartitionIndex(index)
                  .setReplicaNodes(List.of(0))
                  .setIsrNodes(List.of(0)));
    }
    MetadataResponseData response = new MetadataResponseData();
    response.topics().add(topic);
    response
        .brokers()
        .add(
            new MetadataResponseBroker()
                .setHost(address.getAddress().getHostAddress())
                .setPort(address.getPort()));
    return response;
  }

  private static ProduceResponseData acknowledge(ProduceRequestData request) {
    ProduceResponseData response = new ProduceResponseData();
    for (TopicProduceData topic : request.topicData()) {
      List<PartitionProduceResponse> acknowledged =
          topic.partitionData().stream()
              .map(each -> new PartitionProduceResponse().setIndex(each.index()))
              .toList();
      response
          .responses()
          .add(
              new TopicProduceResponse().setName(topic.name()).setPartitionResponses(acknowledged));
    }
    return response;
  }

  /** Throws the first failure of a connection, if there was one. */
  @Override
  public void close() throws IOException {
    listener.close();
    IOException failure = failures.peek();
    if (failure != null) {
      throw failure;
    }
  }
}
