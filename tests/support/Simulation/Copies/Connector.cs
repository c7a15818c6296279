using System.Globalization;

namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>A source connector of Kafka Connect. It creates its topic when it starts, and now and then stores its position.</summary>
internal sealed class Connector(CopyHistory history)
{
    public const string Lines = "lines";
    public const string Positions = "bookmarks";

    private readonly long _startAtMs = history.WallClockMs + (history.Has(CopyFeatures.NewOutputs) ? history.Random.Next(60_000) : 0);

    private ModelCluster Source => history.Source;

    /// <summary>The line at which the connector would go on in a cluster.</summary>
    public static long Position(ModelCluster cluster) =>
        cluster.Topics.ContainsKey(Positions) && cluster[Positions].Committed() is [.., var last]
            ? long.Parse(last.Value!, CultureInfo.InvariantCulture) : 0;

    public void Step()
    {
        if (history.WallClockMs < _startAtMs) return;
        if (!Source.Topics.ContainsKey(Lines)) Source.Create(Lines, 1, []);
        Source[Lines].Write(history.WallClockMs, [($"{Source[Lines].End}", "")]);
        if (history.Random.Chance(500))
        {
            Source[Positions].Write(history.WallClockMs, [("""["lines",{"file":"a"}]""", $"{Source[Lines].End}")]);
        }

        if (history.HasFaults && history.Has(CopyFeatures.Compaction) && history.Random.Chance(100)) Source[Positions].Compact(0);
    }
}
