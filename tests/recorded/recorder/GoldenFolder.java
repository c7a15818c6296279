import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;

/** The recorded files of one test project. A file whose name ends in .gz is compressed. */
record GoldenFolder(Path directory) {
    void writeLines(String name, List<? extends JsonNode> lines) throws IOException {
        write(name, lines.stream().map(line -> line + "\n").collect(Collectors.joining()));
    }

    void writeIndented(String name, JsonNode content) throws IOException {
        write(name, content.toPrettyString() + "\n");
    }

    /** Leaves a file with the same content alone, because another version of zlib may compress it to other bytes. */
    void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        boolean isCompressed = name.endsWith(".gz");
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        if (Files.exists(file) && Arrays.equals(content, read(file, isCompressed))) return;

        Files.createDirectories(file.getParent());
        Files.write(file, isCompressed ? Bytes.gzip(content) : content);
        System.out.println("wrote " + file);
    }

    private static byte[] read(Path file, boolean isCompressed) throws IOException {
        try (InputStream stored = Files.newInputStream(file)) {
            return (isCompressed ? new GZIPInputStream(stored) : stored).readAllBytes();
        }
    }
}
