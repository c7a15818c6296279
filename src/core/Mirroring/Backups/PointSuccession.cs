using KafkaCompatBroker.Mirroring.Points;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>What it means when a point lacks topics of the one before it.</summary>
public static class PointSuccession
{
    // Keeps a point small in a cluster that deletes topics all the time.
    private const int FormerTopicsMax = 1_000;

    /// <summary>A new cluster may have the id of the lost one. Its points would hide the real ones.</summary>
    public static bool HasLostAllTopics(Point previous, Point point) => previous.Selection == point.Selection
        && previous.Topics.Count > 0 && previous.Topics.Except(previous.TopicsLackingIn(point)).All(previous.IsIncidental);

    /// <summary>The topics that only earlier points have.</summary>
    /// <param name="previous">The point that is continued, or null.</param>
    /// <param name="point">The new point.</param>
    /// <param name="stored">The points that the store still has.</param>
    /// <param name="isLeftOut">Whether the cluster may have a topic although the new point lacks it.</param>
    public static FormerTopic[] FormerTopics(Point? previous, Point point, IEnumerable<PointKey> stored, Func<string, bool> isLeftOut)
    {
        if (previous is null || previous.Selection != point.Selection) return [];
        HashSet<string> present = [.. point.Topics.Select(static topic => topic.Name)];
        IEnumerable<FormerTopic> lacking = previous.TopicsLackingIn(point)
            .Select(topic => new FormerTopic(topic.Name, previous.TimeMs) { IsLeftOut = isLeftOut(topic.Name) });
        return
        [
            .. StillStored(previous, stored).Where(former => !former.IsLeftOut || !present.Contains(former.Name))
                .Select(former => former with { IsLeftOut = former.IsLeftOut && isLeftOut(former.Name) })
                .Concat(lacking).TakeLast(FormerTopicsMax),
        ];
    }

    /// <summary>The former topics of a point whose last points have not been deleted.</summary>
    public static IEnumerable<FormerTopic> StillStored(Point point, IEnumerable<PointKey> stored)
    {
        HashSet<long> times = [.. stored.Select(static key => key.TimeMs)];
        return (point.FormerTopics ?? []).Where(former => times.Contains(former.LastPointMs));
    }

    /// <summary>Whether a wanted topic may be missing from a point only because its backup did not choose it.</summary>
    public static bool MayLeaveOut(Point point, Func<string, bool> isWanted) =>
        point.Selection is not null || (point.FormerTopics ?? []).Any(former => former.IsLeftOut && isWanted(former.Name));
}
