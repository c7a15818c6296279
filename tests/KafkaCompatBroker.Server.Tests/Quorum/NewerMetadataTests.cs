using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Metadata;

namespace KafkaCompatBroker.Quorum.Tests;

public sealed class NewerMetadataTests
{
    [Theory]
    [InlineData("metadata.version", 34)]
    [InlineData("group.version", 2)]
    [InlineData("future.version", 1)]
    public async Task A_feature_level_that_is_newer_than_this_release_fails_startup(string feature, short level)
    {
        await using TestBroker broker = TestBroker.Prepare(
            new Dictionary<string, string> { ["controller.quorum.voters"] = "1@127.0.0.1:0" });
        string log = Directory.GetDirectories(broker.Directory, "__cluster_metadata-0", SearchOption.AllDirectories).Single();
        File.Delete(Directory.GetFiles(log, "*.checkpoint").Single());
        FeatureLevelRecord[] records =
            [new() { Name = "metadata.version", FeatureLevel = 33 }, new() { Name = feature, FeatureLevel = level }];
        new SnapshotWriter(new LocalFileStore(log), log, TimeProvider.System).Write(
            SnapshotName.Bootstrap, 0, 0, null, records.Select(record => ((Protocol.Wire.IMessage)record, (short)0)));

        BrokerStartException refusal = await Assert.ThrowsAsync<BrokerStartException>(broker.RunAsync);

        Assert.Contains($"{feature}={level}", refusal.Message, StringComparison.Ordinal);
    }
}
