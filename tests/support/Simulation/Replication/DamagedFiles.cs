using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>
/// Stops one broker and damages its files: a bit flips in indexes, snapshots, checkpoints and topic ids, and a segment other than the last
/// is emptied or removed. It happens once in a history, and nothing may be lost.
/// </summary>
internal sealed class DamagedFiles(ClusterHistory history) : Actor(history, Outside)
{
    public void Begin() => After(Random.Next(1_100, 1_700), Strike);

    private void Strike()
    {
        if (!History.IsFaulty || History.Serving(Random.Pick(History.Machines).Id) is not { } broker) return;
        broker.Machine.WhileDown = () =>
        {
            if (broker.Machine.WasStopped) Damage(broker.Machine);
            return false;
        };
        broker.StopFor(Random.Next(100));
    }

    private void Damage(BrokerMachine machine)
    {
        FlipBits(machine, ClusterSettings.Directory);
        foreach (TopicPartition name in History.Partitions)
        {
            string directory = Path.Combine(ClusterSettings.Directory, name.ToString());
            if (!machine.Disk.DirectoryExists(directory)) continue;
            if (!TryRemoveSegment(machine, name, directory)) FlipBits(machine, directory);
        }
    }

    // A bit in the hidden marker of the shutdown changes the epoch that the broker reports, which the machine checks on its own.
    private void FlipBits(BrokerMachine machine, string directory)
    {
        foreach (string file in machine.Disk.FileNames(directory).Order(StringComparer.Ordinal))
        {
            string path = Path.Combine(directory, file);
            if (IsSegment(file) || file.StartsWith('.') || file == "meta.properties" || !Random.Chance(400)) continue;
            if (machine.Disk.ReadAll(path) is not { Length: > 0 } bytes) continue;
            bytes[Random.Next(bytes.Length)] ^= (byte)(1 << Random.Next(8));
            machine.Disk.Write(path, bytes, durable: true);
            Tell($"flips a bit of {path} on {machine.Id}");
            History.Note(Situation.FileBesideSegmentsDamaged);
        }
    }

    private bool TryRemoveSegment(BrokerMachine machine, TopicPartition name, string directory)
    {
        string[] segments = [.. machine.Disk.FileNames(directory).Where(IsSegment).Order(StringComparer.Ordinal)];
        if (segments.Length < 2 || Random.Chance(200)) return false;

        int at = Random.Next(segments.Length - 1);
        CommittedBatches committed = History.Replicas.Committed(name);
        _ = SegmentName.TryParseOffset(segments[at], out long start);
        _ = SegmentName.TryParseOffset(segments[at + 1], out long end);

        // The checks compare producer state with the last batch of each producer that they can read.
        long localEnd = machine.LastLog(name)?.LogEndOffset ?? long.MaxValue;
        bool hasLastBatch = committed.All.Where(batch => batch.Offset < localEnd).GroupBy(batch => batch.ProducerId)
            .Any(batches => batches.First().Offset < start && batches.Last().Offset >= start && batches.Last().Offset < end);
        bool hasGoodCopy = History.Metadata.Placement(name) is { IsReassigning: false } placement
            && placement.Replicas.Any(id => id != machine.Id && ReplicaChecks.Holds(History.Machines[id].LastLog(name), committed));
        if (end > committed.End || hasLastBatch || !hasGoodCopy) return false;

        string path = Path.Combine(directory, segments[at]);
        if (Random.Chance(500)) machine.Disk.Delete(path);
        else machine.Disk.Write(path, [], durable: true);
        Tell($"loses {path} on {machine.Id}");
        History.Note(Situation.OlderSegmentLost);
        return true;
    }

    private static bool IsSegment(string file) => file.EndsWith(SegmentName.LogSuffix, StringComparison.Ordinal);
}
