using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metrics.Tests;

public sealed class MirrorMetricsTests
{
    private const string Mirror = """kafka_mirror_age_seconds{topic="copy"}""";
    private const string Backup = "kafka_backup_age_seconds";

    [Fact]
    public async Task The_ages_of_copies_are_shown_while_they_are_noted()
    {
        await using TestBroker node = await TestBroker.StartAsync(WatchedNode.Properties());
        using TestClient client = await node.ConnectAsync();
        long hourAgoMs = DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds();
        Uuid id = await client.CreateMirrorAsync("copy");
        await client.AlterMirrorAsync(MirrorOperation.Update, new() { Name = "copy", TopicId = id, CompleteAtMs = hourAgoMs });
        await NoteAsync(MirrorOperation.RecordBackup);

        await node.UntilShownAsync(series => Assert.All([series[Mirror], series[Backup]], age => Assert.InRange(age, 3600, 7200)));

        await client.StopMirrorAsync("copy", id);
        await NoteAsync(MirrorOperation.ForgetBackup);
        await node.UntilShownAsync(series => Assert.False(series.ContainsKey(Mirror) || series.ContainsKey(Backup)));

        Task NoteAsync(MirrorOperation operation) => client.CallAsync(
            new AlterMirrorsRequest { Operation = (sbyte)operation, BackupCompleteAtMs = hourAgoMs }, 0);
    }
}
