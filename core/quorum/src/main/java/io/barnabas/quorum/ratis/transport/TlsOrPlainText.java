package io.barnabas.quorum.ratis.transport;

import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPipeline;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Lets one gRPC port accept both TLS and plain-text connections. The first byte of a connection
 * selects gRPC's handler for the rest. This uses gRPC's internal API, because there is no public
 * one for it.
 */
public final class TlsOrPlainText implements ProtocolNegotiator {
  /** The first byte of TLS. Plain HTTP/2 begins with the letter P. */
  private static final byte TLS_HANDSHAKE = 22;

  private final ProtocolNegotiator tls;
  private final ProtocolNegotiator plainText = InternalProtocolNegotiators.serverPlaintext();

  public TlsOrPlainText(GrpcTlsConfig keys) {
    tls = InternalProtocolNegotiators.serverTls(GrpcUtil.buildSslContextForServer(keys));
  }

  @Override
  public AsciiString scheme() {
    return tls.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
    return new FirstByte(connection);
  }

  @Override
  public void close() {
    tls.close();
    plainText.close();
  }

  /**
   * Waits for a connection's first bytes, and then replaces itself by gRPC's handler for TLS or for
   * plain text.
   */
  private final class FirstByte extends ChannelInboundHandlerAdapter {
    private final GrpcHttp2ConnectionHandler connection;

    FirstByte(GrpcHttp2ConnectionHandler connection) {
      this.connection = connection;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      boolean isTls = bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE;
      ChannelPipeline pipeline = context.pipeline();
      pipeline.replace(this, null, (isTls ? tls : plainText).newHandler(connection));
      // gRPC's handlers begin with this event. They put the handler for TLS before this place, so
      // the bytes must enter at the start of the pipeline again.
      pipeline.fireUserEventTriggered(InternalProtocolNegotiationEvent.getDefault());
      pipeline.fireChannelRead(bytes);
    }
  }
}
