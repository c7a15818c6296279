using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Tools.Configs;

/// <summary>Suggestions for the names of configs. They are log lines, so a tool's own output stays as it is.</summary>
internal static class MistypedConfigs
{
    private static readonly string[] OfConnection =
    [
        "bootstrap.servers", "security.protocol", "sasl.mechanism", "sasl.jaas.config", "request.timeout.ms", "default.api.timeout.ms",
        "ssl.truststore.location", "ssl.truststore.password", "ssl.truststore.type", "ssl.truststore.certificates",
        "ssl.keystore.location", "ssl.keystore.password", "ssl.keystore.type", "ssl.keystore.key", "ssl.keystore.certificate.chain",
        "ssl.key.password", "ssl.endpoint.identification.algorithm",
    ];

    /// <summary>A client's file may serve other programs too, so only near misses of the connection's properties are reported.</summary>
    public static void LogOfClient(ToolContext context, string? file, IReadOnlyDictionary<string, string> properties)
    {
        foreach (string name in properties.Keys.Except(OfConnection))
        {
            if (Spelling.Nearest(name, OfConnection) is not { } meant || properties.ContainsKey(meant)) continue;
            context.Log("WARN", $"{file}: {name} is ignored; did you mean {meant}?");
        }
    }

    public static void Log(ToolContext context, ConfigSchema schema, IEnumerable<string> names)
    {
        foreach (string name in names.Where(name => schema.Find(name) is null))
        {
            if (Spelling.Hint(name, schema.Names) is not "" and var hint) context.Log("WARN", $"{name} is not a known config{hint}");
        }
    }
}
