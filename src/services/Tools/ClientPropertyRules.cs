using System.Globalization;
using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Tools;

/// <summary>
/// The types and ranges of Apache Kafka's client properties. Each client checks its own and ignores the others, so that one file serves
/// all tools. Properties with a fixed set of words are checked where they are read; the security code checks ssl.* and sasl.*.
/// </summary>
internal static class ClientPropertyRules
{
    private const string JmxReporter = "org.apache.kafka.common.metrics.JmxReporter";
    private const string Serialization = "org.apache.kafka.common.serialization.";

    private static readonly Rule Boolean = new(ConfigType.Boolean);

    /// <exception cref="ToolFailure">A value is invalid.</exception>
    public static void CheckCommon(ToolContext context, IReadOnlyDictionary<string, string> properties)
    {
        Check(properties, OfAllClients);
        ClientProperties.OneOf(properties, "metadata.recovery.strategy", "rebootstrap", "none");
        ClientProperties.OneOf(properties, "metrics.recording.level", "INFO", "DEBUG", "TRACE");
        foreach (string reporter in Classes(properties, "metric.reporters").Where(static name => name != JmxReporter))
        {
            context.Log("WARN", $"metric.reporters: {reporter} is Java code and gets no metrics from this tool.");
        }
    }

    /// <exception cref="ToolFailure">A value is invalid, or names Java code that would change records.</exception>
    public static void CheckProducer(ToolContext context, IReadOnlyDictionary<string, string> properties)
    {
        Check(properties, OfProducer);
        ClientProperties.OneOf(properties, "buffer.memory.allocation.strategy", "full", "incremental");
        CheckClasses(context, properties, "Serializer");
    }

    /// <exception cref="ToolFailure">A value is invalid, or names Java code that would change records.</exception>
    public static void CheckConsumer(ToolContext context, IReadOnlyDictionary<string, string> properties)
    {
        Check(properties, OfConsumer);
        CheckClasses(context, properties, "Deserializer");
    }

    private static void CheckClasses(ToolContext context, IReadOnlyDictionary<string, string> properties, string serde)
    {
        if (Classes(properties, "interceptor.classes") is [var interceptor, ..])
        {
            throw new ToolFailure($"interceptor.classes: {JavaOnly.Class(interceptor)}");
        }

        // Apache Kafka's tools replace these, too, so a file that names them must keep working.
        foreach (string property in (string[])[$"key.{serde.ToLowerInvariant()}", $"value.{serde.ToLowerInvariant()}"])
        {
            string[] transparent = [$"{Serialization}ByteArray{serde}", $"{Serialization}String{serde}"];
            if (Classes(properties, property) is [var name, ..] && !transparent.Contains(name))
            {
                context.Log("WARN", $"{property}={name} is not used: this tool's client passes bytes on as they are.");
            }
        }
    }

    private static string[] Classes(IReadOnlyDictionary<string, string> properties, string name) =>
        properties.GetValueOrDefault(name, "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static void Check(IReadOnlyDictionary<string, string> properties, Func<string, Rule?> ruleOf)
    {
        foreach ((string name, string text) in properties)
        {
            if (ruleOf(name)?.FindProblem(text) is { } problem)
            {
                throw new ToolFailure($"Invalid value {text} for configuration {name}: {problem}");
            }
        }
    }

    private static Rule? OfAllClients(string name) => name switch
    {
        "request.timeout.ms" or "default.api.timeout.ms" or "retries" => Int(0),
        "receive.buffer.bytes" or "send.buffer.bytes" => Int(-1),
        "metrics.num.samples" => Int(1),
        "bootstrap.resolve.timeout.ms" or "metadata.max.age.ms" or "metadata.recovery.rebootstrap.trigger.ms" or "metrics.sample.window.ms"
            or "reconnect.backoff.ms" or "reconnect.backoff.max.ms" or "retry.backoff.ms" or "retry.backoff.max.ms" => Long(0),
        "connections.max.idle.ms" or "socket.connection.setup.timeout.ms" or "socket.connection.setup.timeout.max.ms" =>
            new(ConfigType.Long),
        "enable.metrics.push" or "metadata.cluster.check.enable" => Boolean,
        _ => null,
    };

    private static Rule? OfProducer(string name) => name switch
    {
        "batch.size" or "delivery.timeout.ms" or "max.request.size" or "transaction.timeout.ms" => Int(0),
        "max.in.flight.requests.per.connection" => Int(1),
        "buffer.memory" or "linger.ms" or "max.block.ms" or "partitioner.availability.timeout.ms" => Long(0),
        "metadata.max.idle.ms" => Long(5_000),
        "compression.gzip.level" => Int(-1, 9),
        "compression.lz4.level" => Int(1, 17),
        "compression.zstd.level" => Int(-131_072, 22),
        "enable.idempotence" or "partitioner.adaptive.partitioning.enable" or "partitioner.ignore.keys" or "partitioner.rack.aware"
            or "transaction.two.phase.commit.enable" => Boolean,
        _ => null,
    };

    private static Rule? OfConsumer(string name) => name switch
    {
        "auto.commit.interval.ms" or "fetch.max.bytes" or "fetch.max.wait.ms" or "fetch.min.bytes" or "max.partition.fetch.bytes"
            or "heartbeat.interval.ms" or "session.timeout.ms" => Int(0),
        "max.poll.interval.ms" or "max.poll.records" => Int(1),
        "allow.auto.create.topics" or "check.crcs" or "enable.auto.commit" or "exclude.internal.topics"
            or "internal.throw.on.fetch.stable.offset.unsupported" => Boolean,
        _ => null,
    };

    private static Rule Int(int min, int max = int.MaxValue) => new(ConfigType.Int, min, max);

    private static Rule Long(long min) => new(ConfigType.Long, min);

    private sealed record Rule(ConfigType Type, long Min = long.MinValue, long Max = long.MaxValue)
    {
        public string? FindProblem(string text)
        {
            if (ConfigText.TryParse(Type, text, out object? value) is { } problem) return problem;
            long number = Convert.ToInt64(value, CultureInfo.InvariantCulture);
            return number < Min ? $"Value must be at least {Min}" : number > Max ? $"Value must be no more than {Max}" : null;
        }
    }
}
