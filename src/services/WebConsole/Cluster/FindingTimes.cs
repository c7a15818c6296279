using KafkaCompatBroker.Diagnosis;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>Since when a session has seen each finding without interruption. Thread-safe.</summary>
internal sealed class FindingTimes
{
    // The overview asks again four seconds after each response. In a longer pause, one outage may have ended and another begun.
    private const long PauseMsMax = 10_000;

    private const int NoNode = -1;

    private readonly Lock _lock = new();
    private Dictionary<(string Kind, int Node), long> _sinceWallClockMs = [];
    private long _notedAtMs;

    /// <summary>Takes all findings that exist now, and returns a Unix time for each.</summary>
    /// <param name="askedAtMs">When the search for them began, which may take long during an outage.</param>
    public long[] Note(Finding[] findings, long askedAtMs, long nowMs, long wallClockMs)
    {
        lock (_lock)
        {
            Dictionary<(string, int), long> earlier = askedAtMs - _notedAtMs <= PauseMsMax ? _sinceWallClockMs : [];
            _sinceWallClockMs = findings.SelectMany(KeysOf).Distinct()
                .ToDictionary(static key => key, key => earlier.GetValueOrDefault(key, wallClockMs));
            _notedAtMs = nowMs;
            return Array.ConvertAll(findings, finding => KeysOf(finding).Min(key => _sinceWallClockMs[key]));
        }
    }

    private static IEnumerable<(string, int)> KeysOf(Finding finding) =>
        finding.Nodes.DefaultIfEmpty(NoNode).Select(node => (finding.Kind, node));
}
