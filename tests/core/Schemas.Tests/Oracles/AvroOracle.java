import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.apache.avro.*;
import org.apache.avro.generic.*;
import org.apache.avro.io.*;

/**
 * What Apache Avro for Java makes of pairs of schemas. Each line of input has the old schema, the new one and payloads in hexadecimal.
 * Each line of output has the text of the old schema, the verdict, whether all payloads could be read, and the first payload as JSON.
 */
public class AvroOracle {
    public static void main(String[] arguments) throws IOException {
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        var output = new PrintStream(new BufferedOutputStream(System.out), false, StandardCharsets.UTF_8);
        for (String line; (line = input.readLine()) != null; ) {
            String[] parts = line.split("\t", -1);
            Schema writer = new Schema.Parser().parse(parts[0]);
            Schema reader = new Schema.Parser().parse(parts[1]);
            boolean decodes = true;
            for (int index = 2; index < parts.length; index++) {
                try {
                    read(writer, reader, parts[index]);
                } catch (RuntimeException | IOException problem) {
                    decodes = false;
                }
            }

            var json = new ByteArrayOutputStream();
            var encoder = EncoderFactory.get().jsonEncoder(writer, json);
            new GenericDatumWriter<Object>(writer).write(read(writer, writer, parts[2]), encoder);
            encoder.flush();
            var verdict = SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType();
            output.println(writer + "\t" + verdict + "\t" + decodes + "\t" + json.toString(StandardCharsets.UTF_8));
        }

        output.flush();
    }

    private static Object read(Schema writer, Schema reader, String payload) throws IOException {
        var decoder = DecoderFactory.get().binaryDecoder(HexFormat.of().parseHex(payload), null);
        return new GenericDatumReader<Object>(writer, reader).read(null, decoder);
    }
}
