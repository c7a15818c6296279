using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>
/// Decides whether the offsets of a point may be set. Nobody knows where a group writes its results, so every topic must have the records
/// of the point, except those that are joining. Positions wait for those too, because a new connector often fills a new topic.
/// </summary>
internal sealed class MirrorCut
{
    /// <param name="topics">The mirrors with their topics in the point. Their notes were read after the wait for the records.</param>
    /// <param name="ofSet">The problems of whole topics, before and after that wait.</param>
    /// <param name="waitsForAll">Whether the topics that are joining count too.</param>
    public MirrorCut(IEnumerable<(MirroredTopic Mirror, PointTopic Read)> topics, IEnumerable<CopyProblem> ofSet, bool waitsForAll)
    {
        Obstacle = ofSet.FirstOrDefault(static problem => problem.Kind == ProblemKind.Records);
        foreach ((MirroredTopic mirror, PointTopic read) in topics)
        {
            var held = mirror.Copies.Zip(read.Partitions, static (copy, partition) => (Copy: copy, partition.End))
                .Where(static each => each.Copy.EndMax < each.End).ToArray();
            HeldPositions.AddRange(held);
            if (held.Length > 0 && read.IsComplete() && !mirror.Copies.Exists(static copy => copy.IsFailed)) continue;
            string?[] lacks = read.Partitions.ToArray((partition, index) => FindLack(mirror.Copies.ElementAtOrDefault(index), partition));
            bool isBehind = Array.Exists(lacks, static lack => lack is not null);
            bool hasSkipped = mirror.Copies.Zip(read.Partitions).Any(static each => each.First.SkippedTo > each.Second.Start);
            if ((isBehind || hasSkipped) && !waitsForAll && MirrorStatus.Parse(mirror.Note).IsJoining)
            {
                // Only a failure is an error.
                lacks = lacks.ToArray((lack, index) => mirror.Copies.ElementAtOrDefault(index) is { IsFailed: false } ? null : lack);
                Joining.Add(read.Name);
            }
            else
            {
                Topics.Add((mirror, read));
                Obstacle ??= CopyProblem.OfPartitions(read.Name, lacks).FirstOrDefault();
                IsOutdated |= hasSkipped;
            }

            Lacks[read.Name] = lacks;
        }
    }

    /// <summary>The topics that belong to the cut.</summary>
    public List<(MirroredTopic Mirror, PointTopic Read)> Topics { get; } = [];

    public HashSet<string> Joining { get; } = [];

    /// <summary>The partitions with positions that may not yet be copied up to their ends in the point.</summary>
    public List<(PartitionCopy Copy, long End)> HeldPositions { get; } = [];

    /// <summary>For each topic, why each partition lacks records of the point.</summary>
    public Dictionary<string, string?[]> Lacks { get; } = [];

    /// <summary>The first problem that holds back the offsets of all groups; null if there is none.</summary>
    public CopyProblem? Obstacle { get; }

    /// <summary>Whether the source deleted records of the point before they were copied. Only a later point has their results.</summary>
    public bool IsOutdated { get; }

    private static string? FindLack(PartitionCopy? copy, PointPartition partition) =>
        copy is null ? "The mirror lacks the partition."
        : copy.NeedsNewCopy is { } reason ? MirrorStatus.NewCopyNeeded(reason)
        : partition.Problem ?? CopyWait.FindProblem(copy, partition.End);
}
