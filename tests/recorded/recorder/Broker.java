import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;

/** A connection to the running Kafka. Kafka's clients would refuse to send most of the recorded requests, or would retry them. */
final class Broker implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final String host;
    private final int port;
    private final Socket socket;

    Broker(String host, int port) throws IOException {
        this(host, port, TIMEOUT);
    }

    private Broker(String host, int port, Duration timeout) throws IOException {
        this.host = host;
        this.port = port;
        socket = new Socket(host, port);
        socket.setSoTimeout((int) timeout.toMillis());
    }

    /** Another connection, for a request that may break it. */
    Broker connectAgain(Duration timeout) throws IOException {
        return new Broker(host, port, timeout);
    }

    void send(ApiMessage request, int version) throws IOException {
        var header = new RequestHeaderData().setRequestApiKey(request.apiKey()).setRequestApiVersion((short) version);
        short headerVersion = ApiMessageType.fromApiKey(request.apiKey()).requestHeaderVersion((short) version);
        byte[] frame = Bytes.concat(MessageVectors.bytesOf(header, headerVersion), MessageVectors.bytesOf(request, (short) version));
        socket.getOutputStream().write(ByteBuffer.allocate(Integer.BYTES + frame.length).putInt(frame.length).put(frame).array());
    }

    @SuppressWarnings("unchecked")
    <Response extends ApiMessage> Response call(ApiMessage request, int version) throws IOException {
        send(request, version);
        var input = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[input.readInt()];
        input.readFully(frame);

        ApiMessageType api = ApiMessageType.fromApiKey(request.apiKey());
        var reader = new ByteBufferAccessor(ByteBuffer.wrap(frame));
        new ResponseHeaderData().read(reader, api.responseHeaderVersion((short) version));
        ApiMessage response = api.newResponse();
        response.read(reader, (short) version);
        return (Response) response;
    }

    /** Returns when the controller has created the topic, which the broker learns later. */
    Uuid createTopic(String name, int partitions, Map<String, String> configs) throws IOException {
        var topic = new CreateTopicsRequestData.CreatableTopic().setName(name).setNumPartitions(partitions).setReplicationFactor((short) 1);
        configs.forEach((key, value) ->
            topic.configs().add(new CreateTopicsRequestData.CreatableTopicConfig().setName(key).setValue(value)));
        var request = new CreateTopicsRequestData().setTimeoutMs((int) TIMEOUT.toMillis());
        request.topics().add(topic);
        CreateTopicsResponseData response = call(request, 7);
        var result = response.topics().find(name);
        check(result.errorCode(), result.errorMessage());
        return result.topicId();
    }

    static void check(short errorCode, String message) {
        if (errorCode != Errors.NONE.code()) throw Errors.forCode(errorCode).exception(message);
    }

    static void waitUntil(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() - deadline > 0) throw new IOException("Timed out while waiting until " + what);
            Thread.sleep(100);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
