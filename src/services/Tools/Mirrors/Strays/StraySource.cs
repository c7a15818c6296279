using KafkaCompatBroker.Copying.Lanes;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Strays;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Mirrors.Strays;

/// <summary>Reads stray logs for a restore. Each read names one partition, because any of its brokers may have to serve it.</summary>
/// <param name="calls">Reads one copy.</param>
/// <param name="report">Names the damage that is skipped.</param>
/// <param name="skipsDamage">Whether to go on behind damaged batches of which no copy is intact.</param>
internal sealed class StraySource(StrayCalls calls, CopyReport report, bool skipsDamage) : ILogSource
{
    private readonly Dictionary<TopicPartition, StrayPartition> _logs = [];

    public int Lanes => _logs.Values.DistinctBy(static log => log.Newest.Broker).Count();

    public void Add(StrayPlan plan)
    {
        foreach ((int index, StrayPartition? log) in plan.Partitions.Index())
        {
            if (log is not null) _logs[new(plan.Topic.Name, index)] = log;
        }
    }

    /// <summary>The partitions beside a single directory have no log, and are empty.</summary>
    public Dictionary<PartitionCopy, SourceLog> Locate(IReadOnlyList<PartitionCopy> strays) => strays.ToDictionary(
        static stray => stray,
        stray => _logs.TryGetValue(stray.Key, out StrayPartition? log) ? new SourceLog(log.Newest.Broker, log.Range) : new(-1, default));

    public LaneReader OpenLane(int lane, int bytesMax) => (strays, _) =>
    {
        const int PartitionsPerAppend = 100;
        Dictionary<PartitionCopy, Fetched> fetched = [];
        int bytes = 0;
        foreach (PartitionCopy stray in strays.Take(PartitionsPerAppend).TakeWhile(_ => bytes < bytesMax / 2))
        {
            try
            {
                Memory<byte> batches = Read(_logs[stray.Key], stray.Cursor.FetchOffset, bytesMax - bytes);
                fetched[stray] = new(batches, stray.Source.Range, IsGapToEnd: batches.IsEmpty);
                bytes += batches.Length;
            }
            catch (CopyException damage)
            {
                stray.Fail(damage);
            }
            catch (IOException cause)
            {
                stray.Interrupt(cause.Message);
            }
        }

        return fetched;
    };

    /// <summary>The next batches from an offset on; none at the end.</summary>
    /// <exception cref="CopyException">They are damaged in every copy.</exception>
    /// <exception cref="IOException">A copy that may have them cannot be read now.</exception>
    public Memory<byte> Read(StrayPartition log, long offset, int bytesMax)
    {
        string damage = "";
        StrayRead read = log.Read(offset, (stray, from) => calls.Fetch(stray, from, bytesMax), range =>
        {
            damage = $"The offsets {range.Start} to {range.End - 1} are damaged in {log.Newest.Location}, and no other stray has them.";
            if (skipsDamage)
            {
                report.Problem($"{damage} They are skipped. A transaction that ended there now ends as its producer's next one does.");
            }

            return skipsDamage;
        });
        return read.Failure is { } failure ? throw new IOException(failure)
            : read.DamageEnd is not null ? throw new CopyException($"{damage} --force skips them, and restores what follows.")
            : read.Batches;
    }
}
