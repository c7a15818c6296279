import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.message.ApiMessageType;

/** The versions, listeners and header versions of every API, for ApiTableTests. */
final class Apis {
    /** A removed API keeps its key, but has no version. */
    static List<ApiMessageType> existing() {
        return Arrays.stream(ApiMessageType.values())
            .filter(api -> api.lowestSupportedVersion() <= api.highestSupportedVersion(true))
            .toList();
    }

    static ObjectNode record() {
        ObjectNode result = Json.object();
        ArrayNode apis = result.putArray("apis");
        for (ApiMessageType api : existing()) {
            ObjectNode entry = apis.addObject()
                .put("api", api.apiKey())
                .put("name", api.name)
                .put("lowest", api.lowestSupportedVersion())
                .put("highest", api.highestSupportedVersion(true))
                .put("highestStable", api.highestSupportedVersion(false));
            List<String> listeners = api.listeners().stream().map(listener -> listener.name().toLowerCase(Locale.ROOT)).sorted().toList();
            entry.set("listeners", Json.of(listeners));
            ArrayNode versions = entry.putArray("versions");
            for (short version = api.lowestSupportedVersion(); version <= api.highestSupportedVersion(true); version++) {
                versions.addObject()
                    .put("version", version)
                    .put("requestHeader", api.requestHeaderVersion(version))
                    .put("responseHeader", api.responseHeaderVersion(version));
            }
        }
        return result;
    }
}
