using Confluent.Kafka;

namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>
/// The running cluster that tests/compatibility has told these tests to use; everything is null or empty in an ordinary test run.
/// The tests that ClientTest in KafkaCompatBroker.Suite lists may run on somebody's cluster: they must take every name of a topic, a group
/// or a transaction from <see cref="RunningBroker.NewTopicName"/>, and may assume neither one node nor the automatic creation of topics.
/// </summary>
internal static class SuiteTarget
{
    public static string? Bootstrap { get; } = Environment.GetEnvironmentVariable("SUITE_BOOTSTRAP");

    public static string Prefix { get; } = Environment.GetEnvironmentVariable("SUITE_PREFIX") ?? "";

    public static string? JavaProperties { get; } = Environment.GetEnvironmentVariable("SUITE_JAVA_PROPERTIES");

    public static string? LibrdkafkaProperties { get; } = Environment.GetEnvironmentVariable("SUITE_LIBRDKAFKA_PROPERTIES");

    public static string? Controller { get; } = Environment.GetEnvironmentVariable("SUITE_CONTROLLER");

    public static string? DataDirectory { get; } = Environment.GetEnvironmentVariable("SUITE_DATA_DIRECTORY");

    /// <summary>Adds the target's properties for TLS and SASL.</summary>
    public static T Secured<T>(T config)
        where T : ClientConfig
    {
        foreach (string line in LibrdkafkaProperties is null ? [] : File.ReadAllLines(LibrdkafkaProperties))
        {
            string[] property = line.Split('=', 2);
            config.Set(property[0], property[1]);
        }

        return config;
    }

    /// <summary>Adds the target's properties to the arguments of one of Apache Kafka's tools.</summary>
    public static string[] Secured(string[] arguments) =>
        JavaProperties is not null && Array.IndexOf(arguments, "--bootstrap-server") is >= 0 and int at
            ? [.. arguments[..at], "--command-config", JavaProperties, .. arguments[at..]]
            : arguments;
}
