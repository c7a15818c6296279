using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Clients;

namespace KafkaCompatBroker.Simulation.Replication.Mirrored;

/// <summary>The clients of a copied topic: commands that copy, the operator who stops them, and producers that come too early.</summary>
internal sealed class MirrorClient(ClusterHistory history) : ClusterClient(history)
{
    private Uuid TopicId => History.Metadata.Image.Topic(ClusterHistory.Topic)!.Id;

    /// <summary>Copies until a leader knows of the stop. At times it forgets the end, as a restarted command does.</summary>
    public async Task CopyAsync(SourceLog source)
    {
        TopicPartition name = source.Name;
        for (long end = -1; ; await SleepAsync(Random.Next(History.IsFaulty ? 40 : 400)))
        {
            if (Random.Chance(50)) end = -1;
            (long expected, byte[] batches) = (end, end < 0 ? [] : source.Read(end, Random.Next(1, 5)));
            var result = await CallAsync(
                LeaderOf(name), broker => broker.Requests.AppendMirroredAsync(new(TopicId, name.Partition), expected, batches));
            if (result?.ErrorCode == ErrorCode.PolicyViolation) return;
            if (result?.ErrorCode == ErrorCode.None && History.Replicas.Committed(name).End < result.EndOffset)
            {
                throw new InvariantViolation("AcknowledgedIsCommitted", $"{name} has not committed up to {result.EndOffset}");
            }

            if (result?.ErrorCode is ErrorCode.None or ErrorCode.OffsetOutOfRange) end = result.EndOffset;
            else if (result is null || IsPassing(result.ErrorCode) || result.ErrorCode == ErrorCode.UnknownTopicId) await RefreshAsync();
            else throw new InvariantViolation("Heals", $"{name} refuses its source: {result.ErrorCode} {result.ErrorMessage}");
        }
    }

    public async Task StopAsync(int withinMs)
    {
        await SleepAsync(Random.Next(withinMs));
        AlterMirrorsRequest request =
            new() { Operation = (sbyte)MirrorOperation.Stop, Topics = [new() { Name = ClusterHistory.Topic, TopicId = TopicId }] };
        while (await History.Quorum.CallAsync(this, (controller, wallClockMs) => controller.AlterMirrors(request, wallClockMs)) is null)
        {
            await RefreshAsync();
        }
    }

    /// <summary>Its values are negative, unlike those of the source.</summary>
    public async Task ProduceAsync(TopicPartition name)
    {
        while (History.IsFaulty)
        {
            long value = -History.NextNumber();
            byte[] batch = BatchOf(value, 1, new());
            var result = await CallAsync(LeaderOf(name), broker => broker.Requests.ProduceAsync(name, batch, acks: -1));
            if (result?.ErrorCode == ErrorCode.None) History.Promises.Acknowledged(name, value, result.BaseOffset);
            await (result?.ErrorCode is ErrorCode.None or ErrorCode.PolicyViolation ? SleepAsync(Random.Next(30)) : RefreshAsync());
        }
    }
}
