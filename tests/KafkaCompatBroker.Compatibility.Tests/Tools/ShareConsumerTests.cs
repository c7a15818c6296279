using System.Diagnostics;
using System.Globalization;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Compatibility.Tests.Tools;

/// <summary>Apache Kafka's share consumer (KIP-932).</summary>
public sealed class ShareConsumerTests(RunningBroker broker) : IClassFixture<RunningBroker>
{
    private const int RecordCount = 700;

    /// <summary>
    /// The test does not read the first consumer's output, so that consumer still holds the records of its first poll when it is killed.
    /// The second consumer gets the other records at once, and those as a redelivery.
    /// </summary>
    [KafkaToolsFact]
    public async Task Records_held_by_a_killed_consumer_are_redelivered_to_the_other()
    {
        var topic = broker.NewTopicName("shared");
        await ConfluentClients.CreateTopicAsync(broker.Bootstrap, topic);
        await StartAtEarliestAsync(topic);
        using (var producer = ConfluentClients.Producer(broker.Bootstrap, static config => config.BatchNumMessages = 20))
        {
            for (var number = 0; number < RecordCount; number++) producer.Produce(topic, new() { Value = $"{number,-1000}" });
            producer.Flush(TimeSpan.FromSeconds(20));
        }

        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        using var first = Start(topic);
        using var second = Start(topic, "--max-messages", $"{RecordCount}");
        try
        {
            // Whichever comes first takes most; it is the one that stops.
            var firstLine = first.StandardOutput.ReadLineAsync(limit.Token).AsTask();
            var secondLine = second.StandardOutput.ReadLineAsync(limit.Token).AsTask();
            await Task.WhenAll(firstLine, secondLine);
            first.Kill();
            List<(int Delivery, int Number)> got = [Parse(await secondLine)];
            while (await second.StandardOutput.ReadLineAsync(limit.Token) is { } line) got.Add(Parse(line));

            var again = got.Where(static entry => entry.Delivery == 2).Select(static entry => entry.Number).ToHashSet();
            Assert.Contains(Parse(await firstLine).Number, again);
            Assert.Equal(Enumerable.Range(0, RecordCount), got.Select(static entry => entry.Number).Order());
        }
        finally
        {
            first.Kill();
            second.Kill();
        }
    }

    private static (int Delivery, int Number) Parse(string? line)
    {
        Assert.StartsWith("Delivery:", line, StringComparison.Ordinal);
        var parts = line!.Split('\t');
        return (int.Parse(parts[0].Split(':')[1], CultureInfo.InvariantCulture), int.Parse(parts[1], CultureInfo.InvariantCulture));
    }

    private Process Start(string topic, params string[] arguments)
    {
        ProcessStartInfo start = new(
            Folders.Script(Requirements.KafkaHome!, "kafka-console-share-consumer"),
            [
                "--bootstrap-server", broker.Bootstrap, "--topic", topic, "--group", topic,
                "--formatter-property", "print.delivery=true", .. arguments,
            ])
        {
            RedirectStandardOutput = true,
        };
        start.Environment["KAFKA_RELEASE"] = "4.4";
        start.Environment["KAFKA_OPTS"] = Jvm.Options;
        return Process.Start(start)!;
    }

    private async Task StartAtEarliestAsync(string group)
    {
        using var client = await TestClient.ConnectAsync(broker.Port, "localhost");
        var response = await client.CallAsync(
            ConfigRequests.Alter(ConfigResourceType.Group, group, [("share.auto.offset.reset", "earliest")]), 1);
        Assert.Equal(ErrorCode.None, response.Responses.Single().ErrorCode);
    }
}
