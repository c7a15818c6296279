import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/** Writes every recorded file. The arguments are the directory of the tests, and the host and port of a new, empty broker. */
public final class Recorder {
    /** All random input comes from this seed, so that a file changes only if Kafka has changed. */
    static final long SEED = 20_261_120;

    public static void main(String[] arguments) throws Exception {
        Path tests = Path.of(arguments[0]);
        var protocol = new GoldenFolder(tests.resolve("core/Protocol.Tests/Golden"));
        var coordinators = new GoldenFolder(tests.resolve("core/Coordinators.Tests/Golden"));
        var metadata = new GoldenFolder(tests.resolve("core/Metadata.Tests/Golden"));
        var storage = new GoldenFolder(tests.resolve("infrastructure/Storage.Tests/Golden"));

        protocol.write("protocol.json.gz", ProtocolSpecs.record().toString());
        protocol.writeIndented("wire/apis.json.gz", Apis.record());
        WireFiles.record(protocol, storage);
        protocol.writeIndented("hashing.json.gz", Hashing.record());
        coordinators.write("assignments.json", Assignments.record());
        coordinators.write("rebalances.txt", Rebalances.record());
        metadata.writeIndented("config-definitions.json", ConfigDefinitions.record());

        var random = new Random(SEED * 31 + 7);
        Map<String, byte[]> valid = ValidBatches.make(random);
        Map<String, byte[]> damaged = DamagedBatches.make(random, valid);
        protocol.writeLines("records/batches.jsonl", BatchReading.record(valid));
        protocol.writeLines("records/damaged.jsonl", BatchReading.record(damaged));

        Map<String, byte[]> batches = new LinkedHashMap<>(valid);
        batches.putAll(damaged);
        try (var broker = new Broker(arguments[1], Integer.parseInt(arguments[2]))) {
            metadata.writeIndented("describe-configs.json", DescribedConfigs.record(broker));
            protocol.writeLines("records/append.jsonl", ProduceResponses.record(broker, batches));
        }
        System.out.println("The recorded files are those of Apache Kafka " + AppInfoParser.getVersion() + ".");
    }
}
