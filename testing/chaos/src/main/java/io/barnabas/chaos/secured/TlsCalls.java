package io.barnabas.chaos.secured;

import io.barnabas.harness.RawClient;
import io.barnabas.harness.RawLogin;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.ResponseHeader;

/** One request at a time, on a connection with TLS. */
record TlsCalls(SSLSocket socket) implements RawLogin.Calls {
  @Override
  public <T extends ApiMessage> T call(ApiKeys api, int version, ApiMessage request, Class<T> type)
      throws IOException {
    ByteBuffer frame = RawClient.frame(api, (short) version, 1, request);
    socket.getOutputStream().write(frame.array(), frame.arrayOffset(), frame.limit());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    ByteBuffer answer = ByteBuffer.wrap(bytes);
    var _ = ResponseHeader.parse(answer, api.responseHeaderVersion((short) version));
    ApiMessage message = api.messageType.newResponse();
    message.read(new ByteBufferAccessor(answer), (short) version);
    return type.cast(message);
  }
}
