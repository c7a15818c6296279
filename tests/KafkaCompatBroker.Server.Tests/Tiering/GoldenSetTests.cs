using System.Security.Cryptography;
using System.Text.Json;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>On a node and a remote directory that Apache Kafka 4.4 has written.</summary>
public sealed class GoldenSetTests
{
    [Fact]
    public async Task Every_offset_and_record_is_as_Kafka_reported_it()
    {
        using TestStore store = new();
        RecordedData recorded = new("tiered");
        recorded.UnpackInto(store.Path);
        int port = Ports.Next();
        await using TestBroker broker = await TestBroker.StartAsync(new Dictionary<string, string>(store.Properties)
        {
            ["log.dirs"] = Path.Combine(store.Path, "data"),
            ["rsm.config.dir"] = Path.Combine(store.Path, "remote"),
            ["rlmm.config.remote.log.metadata.topic.num.partitions"] = "5",
            ["listeners"] = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{port}",
            ["controller.quorum.voters"] = $"1@127.0.0.1:{port}",
            ["controller.quorum.bootstrap.servers"] = $"127.0.0.1:{port}",
        });

        using JsonDocument manifest = recorded.ReadManifest();
        foreach (JsonElement expected in manifest.RootElement.GetProperty("partitions").EnumerateArray())
        {
            await CompareAsync(
                new(broker, expected.GetProperty("topic").GetString()!, expected.GetProperty("partition").GetInt32()), expected);
        }
    }

    private static async Task CompareAsync(TestPartition partition, JsonElement expected)
    {
        var offsets = expected.GetProperty("listOffsets").EnumerateArray().ToDictionary(
            listed => listed.GetProperty("time").GetInt64(),
            listed => (Offset: listed.GetProperty("offset").GetInt64(), Timestamp: listed.GetProperty("timestamp").GetInt64(),
                Epoch: listed.GetProperty("leaderEpoch").GetInt32()));
        await partition.UntilOffsetAsync(TestPartition.LatestTiered, offsets[TestPartition.LatestTiered].Offset);
        foreach ((long time, var wanted) in offsets)
        {
            var found = await partition.ListAsync(time);

            // The epoch of the log end rises with each start.
            int epoch = wanted.Offset == offsets[-1].Offset ? wanted.Epoch : found.LeaderEpoch;
            Assert.Equal((partition.Topic, time, wanted), (partition.Topic, time, (found.Offset, found.Timestamp, epoch)));
        }

        foreach ((string hash, bool isCommitted) in ((string, bool)[])[("sha256", false), ("sha256Committed", true)])
        {
            foreach (int bytesMax in (int[])[1, 1 << 20])
            {
                List<byte[]> values = await partition.ConsumeAsync(offsets[-2].Offset, offsets[-1].Offset, isCommitted, bytesMax);
                Assert.Equal(expected.GetProperty(hash).GetString(),
                    Convert.ToHexStringLower(SHA256.HashData([.. values.SelectMany(value => value)])));
            }
        }
    }
}
