using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Restores;

/// <summary>Where the topics of a restore come from.</summary>
/// <param name="Kind">A backup, a deleted topic or stray logs.</param>
/// <param name="Options">The options that choose this point. A topic's note has them, so that only the same restore continues it.</param>
public sealed record RestoreOrigin(MirrorSourceKind Kind, string Options)
{
    /// <summary>The brokers of each partition, for the topics of the source that the controller is not to place.</summary>
    public Func<PointTopic, int[][]?> PlacementOf { get; init; } = static _ => null;

    public static RestoreOrigin OfPoint(long timeMs, bool isExact = false) =>
        new(MirrorSourceKind.Backup, $"--at {CopyReport.Time(timeMs)}{(isExact ? " --exact" : "")}");

    public bool HasCreated(MirrorData note) => note.Detail == Options;
}
