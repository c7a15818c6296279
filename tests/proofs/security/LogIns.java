import java.util.Arrays;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.utils.Utils;

/** For each SERVER=PROPERTIES one line: the topics that are seen after the connection has logged in a second time, or the refusal. */
public class LogIns {
    public static void main(String[] cases) {
        Arrays.stream(cases).map(one -> CompletableFuture.supplyAsync(() -> list(one.split("=")), task -> new Thread(task).start()))
            .toList().stream().map(CompletableFuture::join).toList().forEach(System.out::println);
    }

    private static String list(String[] serverAndFile) {
        try {
            Properties properties = Utils.loadProps(serverAndFile[1]);
            properties.put("bootstrap.servers", serverAndFile[0]);
            try (Admin admin = Admin.create(properties)) {
                for (int round = 0; round < 60; round++, Thread.sleep(500)) {
                    String topics = admin.listTopics().names().get().toString();
                    if (!properties.containsKey("sasl.mechanism") || hasLoggedInAgain(admin)) return topics;
                }
                return "never a second time";
            }
        } catch (Exception refusal) {
            return refusal.toString();
        }
    }

    private static boolean hasLoggedInAgain(Admin admin) {
        return admin.metrics().values().stream()
            .anyMatch(metric -> metric.metricName().name().equals("successful-reauthentication-total") && (double) metric.metricValue() > 0);
    }
}
