import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import java.io.*;
import java.net.Socket;
import java.nio.ByteBuffer;

/** One blocking connection that speaks the wire protocol through Kafka's message classes and nothing else. */
final class Raw implements AutoCloseable {
    final Socket socket;
    final DataInputStream in;
    final OutputStream out;
    int correlation;
    Raw(String hostPort) throws IOException {
        int c = hostPort.lastIndexOf(':');
        socket = new Socket(hostPort.substring(0, c), Integer.parseInt(hostPort.substring(c + 1)));
        socket.setSoTimeout(8000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = socket.getOutputStream();
    }
    static ByteBuffer frame(ApiKeys key, short v, ApiMessage body, int correlation) {
        RequestHeaderData h =
            new RequestHeaderData().setRequestApiKey(key.id).setRequestApiVersion(v).setCorrelationId(correlation).setClientId("golden");
        ObjectSerializationCache hc = new ObjectSerializationCache(), bc = new ObjectSerializationCache();
        short hv = key.requestHeaderVersion(v);
        int size = h.size(hc, hv) + body.size(bc, v);
        ByteBuffer buf = ByteBuffer.allocate(4 + size);
        buf.putInt(size);
        ByteBufferAccessor acc = new ByteBufferAccessor(buf);
        h.write(acc, hc, hv);
        body.write(acc, bc, v);
        buf.flip();
        return buf;
    }
    void send(ApiKeys key, int version, ApiMessage body) throws IOException {
        out.write(frame(key, (short) version, body, ++correlation).array());
        out.flush();
    }
    /** The answer; throws EOFException when the broker closes the connection instead. */
    @SuppressWarnings("unchecked")
    <T extends ApiMessage> T call(ApiKeys key, int version, ApiMessage body) throws IOException {
        short v = (short) version;
        send(key, v, body);
        byte[] b = new byte[in.readInt()];
        in.readFully(b);
        ByteBufferAccessor acc = new ByteBufferAccessor(ByteBuffer.wrap(b));
        new ResponseHeaderData(acc, key.responseHeaderVersion(v));
        ApiMessage m = ApiMessageType.fromApiKey(key.id).newResponse();
        m.read(acc, v);
        return (T) m;
    }
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
