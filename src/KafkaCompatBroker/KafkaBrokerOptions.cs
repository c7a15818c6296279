using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker;

/// <summary>
/// The configuration of an in-process broker. The defaults give a single node on a free port with a temporary data directory.
/// </summary>
public sealed class KafkaBrokerOptions
{
    /// <summary>
    /// The listeners for clients, in the syntax of Apache Kafka's <c>listeners</c>. Port 0 selects a free port. The controller listener is
    /// added automatically.
    /// </summary>
    public string Listeners { get; set; } = "PLAINTEXT://127.0.0.1:0";

    /// <summary>
    /// The directory that keeps the data between runs; null for a temporary directory that is deleted when the broker is disposed.
    /// </summary>
    public string? DataDirectory { get; set; }

    /// <summary>
    /// Broker configs as in Apache Kafka's server.properties, such as <c>log.retention.ms</c>. They override all other settings.
    /// </summary>
    public IDictionary<string, string> Properties { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Topics to create at startup. Topics that already exist are left unchanged.</summary>
    public IList<KafkaTopic> Topics { get; } = [];

    /// <summary>The logger factory for the broker's log. Null disables logging or, in a .NET host, uses the host's factory.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }
}
