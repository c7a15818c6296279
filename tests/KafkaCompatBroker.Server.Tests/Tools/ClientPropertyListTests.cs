using System.Globalization;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Tools.Records;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>Walks Apache Kafka's list of client properties: each is obeyed, is refused by name, or is known to change no record.</summary>
public sealed class ClientPropertyListTests
{
    /// <summary>These tune Java's buffers, connections and metrics. The same records are written and read with any value.</summary>
    private static readonly string[] Tuning =
    [
        "bootstrap.resolve.timeout.ms", "buffer.memory.allocation.strategy", "connections.max.idle.ms", "enable.metrics.push",
        "internal.throw.on.fetch.stable.offset.unsupported", "linger.ms", "max.in.flight.requests.per.connection",
        "metadata.cluster.check.enable", "metadata.max.idle.ms", "metadata.recovery.rebootstrap.trigger.ms", "metadata.recovery.strategy",
        "metrics.num.samples", "metrics.recording.level", "metrics.sample.window.ms", "partitioner.adaptive.partitioning.enable",
        "partitioner.availability.timeout.ms", "receive.buffer.bytes", "reconnect.backoff.max.ms", "reconnect.backoff.ms",
        "retry.backoff.max.ms", "send.buffer.bytes", "socket.connection.setup.timeout.max.ms", "socket.connection.setup.timeout.ms",
        "Consumer:client.rack", "Consumer:metadata.max.age.ms", "Share:client.rack", "Share:metadata.max.age.ms",
        "Share:share.acknowledgement.mode", "Admin:metadata.max.age.ms", "Admin:retries",

        // Apache Kafka's share consumer has no use for these either.
        "Share:auto.commit.interval.ms", "Share:exclude.internal.topics", "Share:max.poll.interval.ms",
    ];

    /// <summary>The tools or the security code read these, and their own tests cover them.</summary>
    private static readonly string[] ReadElsewhere = ["bootstrap.servers", "bootstrap.controllers", "config.providers", "group.id"];

    /// <summary>A value other than the default, and properties without which it means nothing.</summary>
    private static readonly Dictionary<string, string> Samples = new()
    {
        ["acks"] = "1",
        ["auto.offset.reset"] = "earliest",
        ["buffer.memory"] = "1000",
        ["buffer.memory.allocation.strategy"] = "incremental",
        ["client.dns.lookup"] = "resolve_canonical_bootstrap_servers_only",
        ["client.rack"] = "east partitioner.rack.aware=true",
        ["compression.gzip.level"] = "1 compression.type=gzip",
        ["compression.lz4.level"] = "1 compression.type=lz4",
        ["compression.zstd.level"] = "-5 compression.type=zstd",
        ["compression.type"] = "lz4",
        ["group.protocol"] = "consumer",
        ["isolation.level"] = "read_committed",
        ["metadata.recovery.strategy"] = "none",
        ["metrics.recording.level"] = "DEBUG",
        ["share.acknowledgement.mode"] = "explicit",
        ["share.acquire.mode"] = "record_limit",
    };

    private static readonly string[] Clients = ["Producer", "Consumer", "Share", "Admin"];

    private static IEnumerable<(string Client, string Name, string Type, string? Default)> Properties =>
        from line in File.ReadLines(Path.Combine(AppContext.BaseDirectory, "client-properties.txt")).Skip(1)
        let cells = line.Split(' ')
        where cells[0].Split('.')[0] is not ("ssl" or "sasl" or "security") && !ReadElsewhere.Contains(cells[0])
        from client in Clients
        where cells[1].Contains(client == "Share" ? 'C' : client[0])
        select (client, cells[0], cells[2], cells.ElementAtOrDefault(3));

    [Fact]
    public void Every_property_has_an_effect_or_is_named_unless_it_only_tunes()
    {
        Assert.InRange(Properties.Count(), 150, int.MaxValue);
        Assert.All(Properties, property =>
        {
            string[] sample = (Samples.GetValueOrDefault(property.Name) ?? OtherThan(property.Default)).Split(' ');
            string before = Outcome(property.Client, sample[1..]);
            string after = Outcome(property.Client, [.. sample[1..], $"{property.Name}={sample[0]}"]);
            bool onlyTunes = Tuning.Contains(property.Name) || Tuning.Contains($"{property.Client}:{property.Name}");
            Assert.Equal(onlyTunes, before == after);
            if (after.StartsWith("refused", StringComparison.Ordinal)) Assert.Contains(property.Name, after);
        });
    }

    [Fact]
    public void A_value_of_the_wrong_type_is_refused_by_name() => Assert.All(
        Properties.Where(static property => property.Default is not null),
        property => Assert.Matches($"^refused: .*{property.Name}", Outcome(property.Client, [$"{property.Name}=some"])));

    [Fact]
    public void The_default_of_a_number_or_a_switch_is_accepted() => Assert.All(
        Properties.Where(static property => property is { Default: not null, Client: not "Share" }),
        property => Assert.DoesNotContain("refused", Outcome(property.Client, [$"{property.Name}= {property.Default}\n"])));

    private static string OtherThan(string? value) => value switch
    {
        null => "com.example.Other",
        "true" => "false",
        "false" => "true",
        _ => $"{Math.Abs(long.Parse(value, CultureInfo.InvariantCulture) - 1)}",
    };

    /// <summary>All settings that a client gets and all warnings, or the refusal.</summary>
    private static string Outcome(string client, string[] pairs)
    {
        using MemoryStream warnings = new();
        using ToolContext context = ToolRun.Context(Stream.Null, Stream.Null, warnings);
        try
        {
            Dictionary<string, string> properties = ClientProperties.Read(context, null, ["group.id=group", .. pairs]);
            ClientSettings common = ClientProperties.Settings(context, "127.0.0.1:1", properties);
            object? own = client switch
            {
                "Producer" => ProducerSettings.Read(context, properties),
                "Consumer" => ConsumerSettings.Read(context, properties, "topic", null),
                "Share" => ConsumerSettings.ReadShare(context, properties),
                _ => null,
            };
            return $"{common.Servers[0]} {common with { Servers = [] }} {own} {warnings.Length}";
        }
        catch (ToolFailure refusal)
        {
            return $"refused: {refusal.Message}";
        }
    }
}
