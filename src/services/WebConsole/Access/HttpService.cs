using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Something that a node offers over HTTP to authenticated users.</summary>
/// <param name="Name">In the audit log.</param>
/// <param name="Listener">The name of its listener.</param>
/// <param name="Place">Ends a sentence in the node's log.</param>
internal sealed record HttpService(string Name, string Listener, string Place)
{
    public const string HttpListener = "HTTP";

    public static HttpService Console { get; } = new("console", HttpListener, "at the console");

    public static HttpService Metrics { get; } = new("metrics", HttpListener, "for metrics");

    public static HttpService Registry { get; } = new("registry", RegistryConfig.ListenerName, "for the Schema Registry");
}
