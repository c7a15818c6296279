using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Comparing;

/// <summary>Something in which a copy is not like its source, or of which that is unknown.</summary>
/// <param name="IsLoss">Whether records, work or protection are lost by it. Then the exit code is 1.</param>
/// <param name="Text">For the user.</param>
/// <param name="Topic">The topic at the destination; null if it concerns none or all.</param>
internal sealed record Difference(bool IsLoss, string Text, string? Topic = null)
{
    /// <summary>Whether it is in records that were already copied, so that only a new copy mends it.</summary>
    public bool NeedsNewCopy { get; init; }

    /// <summary>The topic, partition or group, if the text does not name it. All that have the same text get one line.</summary>
    public string? Subject { get; init; }

    /// <summary>Whether a healthy copy has it too, so that it is no warning.</summary>
    public bool IsUsual { get; init; }

    public static void Report(IEnumerable<Difference> differences, CopyReport report)
    {
        foreach (var same in differences.GroupBy(static each => (each.IsLoss, each.IsUsual, each.Text), static each => each.Subject))
        {
            string line = same.First() is null ? same.Key.Text : $"{same.Key.Text}: {CopyReport.Some([.. same.Distinct()])}";
            if (same.Key.IsLoss) report.Problem(line);
            else if (same.Key.IsUsual) report.Say(line);
            else report.Warn(line);
        }
    }
}

/// <summary>A topic of the source, with the note of its copy and the rules for that copy's properties.</summary>
internal sealed record CopiedTopic(PointTopic Source, MirrorData Note, TopicProperties Rules)
{
    public bool IsTiered =>
        TopicProperties.IsTiered(Rules.ForCopy(Source.Properties))
        || (Rules.Own.Contains(TopicProperties.RemoteStorage) && !Rules.IsOverridden(TopicProperties.RemoteStorage));
}

/// <summary>A cluster or a backup, as one side of a <see cref="Comparison"/>.</summary>
/// <param name="Point">What it had. The offsets of its groups name the topics of the destination.</param>
/// <param name="Filter">Chooses groups and principals.</param>
internal sealed record ComparedSource(Point Point, CopyFilter Filter)
{
    /// <summary>Reads the records of a partition; null for a source that is not read again.</summary>
    public Func<TopicPartition, LogRead>? OpenLog { get; init; }

    /// <summary>Reads a later point of a source that is in use. The copy may be anywhere between the two.</summary>
    public Func<Point>? ReadAgain { get; init; }

    /// <summary>Has the lags of share groups; null for a backup.</summary>
    public GroupReader? Groups { get; init; }

    /// <summary>Null if it has no authorizer, or if its ACLs are not compared.</summary>
    public SourceRights? Rights { get; init; }

    /// <summary>The topic of its registry, also if that is not copied; null if it has none.</summary>
    public (PointTopic Topic, LogRead Read)? Schemas { get; init; }
}
