using System.Text.Json.Nodes;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>
/// Two numbers over the last hour: up to one point a second of the last minute, one a minute before. Null is a gap. Immutable.
/// </summary>
internal sealed class Trend
{
    public const long SpanMs = 60 * StepMs;
    public const long StepMs = 60_000;

    private readonly (long AtMs, double? First, double? Second)[] _points;

    private Trend((long, double?, double?)[] points) => _points = points;

    public static Trend Empty { get; } = new([]);

    public Trend With(long wallClockMs, double? first, double? second) => new(
    [
        .. _points.Where(point => wallClockMs - point.AtMs is > 0 and <= SpanMs)
            .DistinctBy(point => wallClockMs - point.AtMs < StepMs ? point.AtMs / 1000 : point.AtMs / StepMs),
        (wallClockMs, first, second),
    ]);

    public JsonArray ToJson() => _points.ToJson(static point => new JsonArray(point.AtMs, point.First, point.Second));
}
