using System.Text.Json;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Quorum.Tests;

/// <summary>Metadata logs that Apache Kafka 4.3.1 left behind.</summary>
public sealed class GoldenMetadataLogTests : IDisposable
{
    private readonly ScratchDirectory _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("clean")]
    [InlineData("killed")]
    public async Task Topics_and_features_are_those_of_the_manifest(string variant)
    {
        RecordedData recorded = new(variant);
        var properties = Unpack(recorded);
        using JsonDocument manifest = recorded.ReadManifest();
        for (var start = 0; start < 2; start++)
        {
            using var node = await MetadataNode.LeadAsync(properties);
            var expected = manifest.RootElement.GetProperty("topics").EnumerateObject()
                .Select(topic => $"{topic.Name} {topic.Value.GetProperty("topicId").GetString()}");
            Assert.Equal(expected.Order(StringComparer.Ordinal), node.Machine.TopicIds.Select(topic => $"{topic.Key} {topic.Value}"));
            Assert.Equal(0, node.Log.KRaftVersion);
            Assert.Equal(6, node.Log.BootstrapRecords.OfType<FeatureLevelRecord>().Count());
            Assert.Equal(1, node.Machine.Resets);
        }
    }

    private Dictionary<string, string> Unpack(RecordedData recorded)
    {
        recorded.UnpackInto(_root.Path);
        return recorded.ReadProperties(1).Split('\n')
            .Where(line => line.Contains('=', StringComparison.Ordinal))
            .ToDictionary(line => line[..line.IndexOf('=', StringComparison.Ordinal)], line =>
                line[(line.IndexOf('=', StringComparison.Ordinal) + 1)..].Replace("DATA_DIR", _root.Path, StringComparison.Ordinal));
    }
}
