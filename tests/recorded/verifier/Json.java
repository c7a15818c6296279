import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.*;
import java.io.*;
import java.nio.ByteBuffer;

final class Json {
    static final ObjectMapper MAPPER = new ObjectMapper();
    static ObjectNode obj() {
        return MAPPER.createObjectNode();
    }
    static ArrayNode arr() {
        return MAPPER.createArrayNode();
    }
    static byte[] bytes(ByteBuffer buf) {
        ByteBuffer d = buf.duplicate();
        byte[] b = new byte[d.remaining()];
        d.get(b);
        return b;
    }
    static String line(JsonNode n) {
        try {
            return MAPPER.writeValueAsString(n);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
    private Json() {}
}
