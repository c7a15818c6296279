using System.Text;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>A topic of one partition and a few segments, whose record at each offset is known and can be damaged on disk.</summary>
internal sealed class DamagedTopic(NodeCluster cluster)
{
    public const string Name = "t";
    public const int RecordCount = 300;

    private string Bootstrap => string.Join(',', cluster.RunningBrokers.Select(cluster.Bootstrap));

    public static string Value(long offset) => $"value-{offset:D4}-".PadRight(10_000, 'x');

    /// <summary>Creates the topic and writes each record as a batch of its own, under one of ten keys.</summary>
    public async Task FillAsync(int[] replicas, params (string Name, string Value)[] configs)
    {
        await cluster.SeesAsync(replicas[0], [.. cluster.RunningBrokers]);
        Dictionary<string, string> all = configs.ToDictionary();
        all["segment.bytes"] = "1048576";
        using var admin = ConfluentClients.Admin(Bootstrap);
        TopicSpecification topic = new() { Name = Name, NumPartitions = 1, ReplicasAssignments = new() { [0] = [.. replicas] } };
        topic.Configs = all;
        await admin.CreateTopicsAsync([topic]);
        await UntilInSyncAsync(replicas);
        using var producer = ConfluentClients.Producer(
            Bootstrap, config => (config.BatchNumMessages, config.EnableIdempotence) = (1, true));
        await Task.WhenAll(Enumerable.Range(0, RecordCount)
            .Select(offset => producer.ProduceAsync(Name, new() { Key = $"key-{offset % 10}", Value = Value(offset) })).ToArray());
    }

    public Task UntilInSyncAsync(params int[] brokers) => cluster.UntilKnownAsync(Name, partition =>
    {
        Assert.Contains(partition.LeaderId, brokers);
        Assert.Equal(brokers.Order(), partition.IsrNodes.Order());
    });

    public string Directory(int broker) => Path.Combine(cluster.DataDirectory(broker), $"{Name}-0");

    /// <summary>The segments of a replica, one after the other.</summary>
    public byte[] Bytes(int broker) => [.. Segments(Directory(broker)).SelectMany(Read)];

    public void Flip(int broker, long offset) => Flip(Directory(broker), $"value-{offset:D4}-");

    /// <summary>Flips one bit of a text in the segments of a partition.</summary>
    public static void Flip(string directory, string text)
    {
        byte[] wanted = Encoding.UTF8.GetBytes(text);
        string path = Segments(directory).First(segment => Read(segment).AsSpan().IndexOf(wanted) >= 0);
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        RandomAccess.Write(file, [(byte)(wanted[0] ^ 1)], Read(path).AsSpan().IndexOf(wanted));
    }

    /// <summary>librdkafka, which checks no checksum by default, reads every record but the lost ones, and gets no error.</summary>
    public void AssertReadable(params int[] lost) => AssertReadableFrom(0, lost);

    /// <summary>The same for a log that starts later.</summary>
    public void AssertReadableFrom(int start, params int[] lost)
    {
        int[] expected = [.. Enumerable.Range(start, RecordCount - start).Except(lost)];
        List<ConsumeResult<string, string>> records = ConfluentClients.Read(Bootstrap, Name, 0, expected.Length, start);
        Assert.Equal(expected, records.Select(record => (int)record.Offset.Value));
        Assert.All(records, record => Assert.True(record.Message.Value == Value(record.Offset), $"Offset {record.Offset} is wrong."));
    }

    public Task UntilLoggedAsync(int broker, string text) => UntilLoggedAsync([broker], text);

    /// <summary>Waits until any of the brokers has logged a text.</summary>
    public Task UntilLoggedAsync(int[] brokers, string text) => UntilAsync(
        () => brokers.SelectMany(broker => cluster.Node(broker).Output).Any(line => line.Contains(text, StringComparison.Ordinal)),
        () => $"{text}\n{cluster.LogTails}");

    private static IEnumerable<string> Segments(string directory) => System.IO.Directory.GetFiles(directory, "*.log").Order();

    private static byte[] Read(string path)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }
}
