using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>On a directory in which Apache Kafka has moved segments to remote storage.</summary>
public sealed class TieredDirectoryTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Without_tiered_storage_the_start_is_refused_and_no_log_start_offset_is_recorded(bool hasCheckpoint)
    {
        using var scratch = new ScratchDirectory();
        new RecordedData("tiered").UnpackInto(scratch.Path);
        string checkpoint = scratch["data/log-start-offset-checkpoint"];
        if (!hasCheckpoint) File.Delete(checkpoint);
        string? before = hasCheckpoint ? File.ReadAllText(checkpoint) : null;
        await using var node = NodeCluster.OfOne(["remote.log.storage.system.enable=false"], scratch["data"], staticVoters: true);

        var result = await CommandResult.RunAsync(NodeCluster.Script("kafka-server-start.sh"), [node.PropertiesFile()]);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("uses tiered storage", result.Errors, StringComparison.Ordinal);
        Assert.Equal(before, File.Exists(checkpoint) ? File.ReadAllText(checkpoint) : null);
    }
}
