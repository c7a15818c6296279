using System.Globalization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Configuration;

/// <summary>The properties of the Schema Registry, which Apache Kafka does not have. Most have the names of Confluent's.</summary>
public sealed record RegistryConfig
{
    public const string ListenersProperty = "schema.registry.listeners";
    public const string AuthenticationProperty = "schema.registry.login.required";
    public const string ConsoleUrlProperty = "console.schema.registry.url";

    /// <summary>For TLS properties with the prefix <c>listener.name.schemaregistry.</c></summary>
    public const string ListenerName = "SCHEMAREGISTRY";

    private const string ConsoleUserProperty = "console.schema.registry.basic.auth.user.info";
    private const string GroupProperty = "schema.registry.group.id";
    private const string LevelProperty = "schema.compatibility.level";
    private const string DefaultsProperty = "schema.providers.avro.validate.defaults";
    private const string FieldsProperty = "schema.validate.fields";
    private const string TopicProperty = "kafkastore.topic";
    private const string ReplicationProperty = "kafkastore.topic.replication.factor";
    private const string TimeoutProperty = "kafkastore.timeout.ms";
    private const int ReplicationFactorDefault = 3;

    /// <summary>What the topic needs. An acknowledged id must survive a power cut, or it would be given again.</summary>
    public static IReadOnlyList<(string Name, string Value)> TopicConfigs { get; } =
        [("cleanup.policy", "compact"), ("flush.messages", "1")];

    public static IReadOnlyList<string> Levels { get; } =
        ["NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"];

    /// <summary>The addresses to serve; none when the registry is off.</summary>
    public IReadOnlyList<(string Host, int Port, bool HasTls)> Listeners { get; private init; } = [];

    /// <summary>Null when the property is not set: authentication is then required if the cluster is secured.</summary>
    public bool? RequiresAuthentication { get; private init; }

    public string Topic { get; private init; } = "_schemas";

    /// <summary>Null for 3, or for the number of brokers if that is smaller.</summary>
    public short? ReplicationFactor { get; private init; }

    /// <summary>How long a request waits for the topic.</summary>
    public int TimeoutMs { get; private init; } = 10_000;

    /// <summary>The compatibility level where no config in the topic sets one.</summary>
    public string DefaultLevel { get; private init; } = "BACKWARD";

    /// <summary>Whether a new Avro schema is refused for a default that does not match its type.</summary>
    public bool ValidatesDefaults { get; private init; }

    /// <summary>The value of validateFields where no config in the topic sets one.</summary>
    public bool ValidatesFields { get; private init; }

    /// <summary>The group in which other registries on the same topic elect their leader.</summary>
    public string Group { get; private init; } = "schema-registry";

    /// <summary>Another registry, which the console uses instead of this node's.</summary>
    public Uri? ConsoleUrl { get; private init; }

    /// <summary>USER:PASSWORD for <see cref="ConsoleUrl"/>.</summary>
    public string? ConsoleUserInfo { get; private init; }

    /// <summary>Whether a property is one of these.</summary>
    public static bool Owns(string property) => property is ListenersProperty or AuthenticationProperty or ConsoleUrlProperty
        or ConsoleUserProperty or GroupProperty or LevelProperty or TopicProperty or ReplicationProperty or TimeoutProperty
        or DefaultsProperty or FieldsProperty;

    /// <summary>One of <see cref="Levels"/>; null if the text is none, in any case.</summary>
    public static string? ParseLevel(string text) => Levels.FirstOrDefault(level => level.Equals(text, StringComparison.OrdinalIgnoreCase));

    /// <summary>The topic as it is created in a cluster with some number of brokers.</summary>
    public CreateTopicsRequest.CreatableTopic DescribeTopic(int brokers)
    {
        short replicas = ReplicationFactor ?? (short)Math.Clamp(brokers, 1, ReplicationFactorDefault);
        CreateTopicsRequest.CreatableTopicConfig[] configs =
        [
            .. TopicConfigs.Select(static pair => new CreateTopicsRequest.CreatableTopicConfig { Name = pair.Name, Value = pair.Value }),
            new() { Name = "min.insync.replicas", Value = replicas > 2 ? "2" : "1" },
        ];
        return new() { Name = Topic, NumPartitions = 1, ReplicationFactor = replicas, Configs = configs };
    }

    /// <summary>Reads the properties and removes them, because no tool of Apache Kafka knows them.</summary>
    /// <exception cref="BrokerConfigException">One of them is invalid.</exception>
    internal static RegistryConfig Take(Dictionary<string, string> properties)
    {
        RegistryConfig config = new();
        foreach (string name in properties.Keys.Where(Owns).ToList())
        {
            if (properties.Remove(name, out string? text) && text.Trim() is { Length: > 0 } value) config = config.With(name, value);
        }

        return config;
    }

    private RegistryConfig With(string name, string value)
    {
        return name switch
        {
            ListenersProperty => this with
            {
                Listeners = value.Split(',', StringSplitOptions.TrimEntries).ToArray(url => ParseListener(url) ?? throw Expected(
                    "http://HOST:PORT or https://HOST:PORT, such as http://0.0.0.0:8081")),
            },
            AuthenticationProperty => this with { RequiresAuthentication = Flag() },
            DefaultsProperty => this with { ValidatesDefaults = Flag() },
            FieldsProperty => this with { ValidatesFields = Flag() },
            TopicProperty => this with { Topic = TopicName.IsValid(value) ? value : throw Expected("the name of a topic") },
            ReplicationProperty => this with { ReplicationFactor = (short)Number(short.MaxValue) },
            TimeoutProperty => this with { TimeoutMs = Number(int.MaxValue) },
            LevelProperty => this with { DefaultLevel = ParseLevel(value) ?? throw Expected($"one of {string.Join(", ", Levels)}") },
            GroupProperty => this with { Group = value },

            // These two values may contain a password, so the messages do not repeat them.
            ConsoleUrlProperty => this with
            {
                ConsoleUrl = Uri.TryCreate(value, UriKind.Absolute, out Uri? url) && url is { Scheme: "http" or "https", UserInfo: "" }
                    ? url : throw new BrokerConfigException($"{name}: expected one http or https URL without a user."),
            },
            _ => this with
            {
                ConsoleUserInfo = value.Contains(':') ? value : throw new BrokerConfigException($"{name}: expected USER:PASSWORD."),
            },
        };

        bool Flag() => bool.TryParse(value, out bool isOn) ? isOn : throw Expected("true or false");

        int Number(int most) => int.TryParse(value, CultureInfo.InvariantCulture, out int number) && number > 0 && number <= most
            ? number : throw Expected($"a number from 1 to {most}");

        BrokerConfigException Expected(string what) => new($"{name}={value}: expected {what}.");
    }

    private static (string Host, int Port, bool HasTls)? ParseListener(string url)
    {
        if (url.TrimEnd('/').ToLowerInvariant().Split("://") is not [("http" or "https") and var scheme, var address]) return null;
        int colon = address.LastIndexOf(':');
        string host = address[..Math.Max(0, colon)].Trim('[', ']');
        return colon >= 0 && ushort.TryParse(address.AsSpan(colon + 1), CultureInfo.InvariantCulture, out ushort port)
            && (host.Length == 0 || Uri.CheckHostName(host) != UriHostNameType.Unknown) ? (host, port, scheme == "https") : null;
    }
}
