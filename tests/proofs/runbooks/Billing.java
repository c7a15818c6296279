import java.io.FileReader;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;

/**
 * Keeps the numbers of each customer's orders in RocksDB, and writes bills that list all of them. So the last bills show
 * any order that the job has skipped or forgotten. It runs until its input is closed. Arguments: CLIENT_FILE STATE_DIRECTORY
 */
public class Billing {
    private static final int CUSTOMERS = 5;

    public static void main(String[] arguments) throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("orders")
            .map((number, order) -> KeyValue.pair("customer" + Integer.parseInt(number) % CUSTOMERS, number))
            .groupByKey()
            .reduce((earlier, number) -> earlier + " " + number, Materialized.as("billed"))
            .toStream()
            .to("bills");

        Properties properties = new Properties();
        properties.load(new FileReader(arguments[0]));
        properties.put("application.id", "billing");
        properties.put("state.dir", arguments[1]);
        properties.put("processing.guarantee", "exactly_once_v2");
        properties.put("default.key.serde", Serdes.StringSerde.class);
        properties.put("default.value.serde", Serdes.StringSerde.class);
        properties.put("commit.interval.ms", 1000);
        properties.put("transaction.timeout.ms", 60000);
        KafkaStreams job = new KafkaStreams(builder.build(), properties);
        job.start();
        System.in.read();
        job.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
    }
}
