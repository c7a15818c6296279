namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>One stage of an exactly-once pipeline. It commits its offset and its results in one transaction.</summary>
internal sealed class Stage(CopyHistory history, string group, string input, long producer)
{
    // The partition of the open transaction, and the offset that its commit sets.
    private ModelLog? _output;
    private long _next;
    private long _resumeAtMs;

    public bool IsIdle => _output is null;

    private ModelCluster Source => history.Source;

    public long Position(ModelCluster cluster) => cluster.Groups.Offsets.GetValueOrDefault((group, new(input, 0)));

    /// <summary>What the stage has yet to process in a cluster. Without an offset it begins at the log start.</summary>
    public List<ModelRecord> Pending(ModelCluster cluster) =>
        cluster.Topics.ContainsKey(input) ? cluster[input].Committed(Position(cluster)) : [];

    public void Step(ModelLog output)
    {
        if (history.WallClockMs < _resumeAtMs) return;
        if (_output is null)
        {
            if (Pending(Source).Take(30).ToArray() is not [.., var last] records) return;
            _output = output;
            _next = last.Offset + 1;
            output.Write(history.WallClockMs, records.Select(static record => (record.Key, record.Value)), producer);
        }
        else if (Source.Committing.Contains(producer) || history.Random.Chance(150))
        {
            _output.EndTransaction(producer, isCommit: Source.Committing.Remove(producer), history.WallClockMs);
            _output = null;

            // A restarted application has another producer id.
            if (history.Random.Chance(200)) producer += 2;
        }
        else
        {
            // The marker of the offsets comes first.
            Source.Groups.Offsets[(group, new(input, 0))] = _next;
            Source.Committing.Add(producer);
        }

        bool mayBeLate = history.HasFaults && history.Has(CopyFeatures.LateMarkers);
        if (mayBeLate && history.Random.Chance(80)) _resumeAtMs = history.WallClockMs + history.Random.Next(20_000);
    }
}
