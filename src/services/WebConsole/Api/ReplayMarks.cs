using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Partitions;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>
/// How far a step of a replay has come before it failed. The partitions of the target are written at the same time, so no offset of the
/// source says that. But each gets its records in the order of the source, so the last one that it has got is enough.
/// </summary>
internal sealed class ReplayMarks
{
    private readonly Dictionary<int, (int Partition, long Offset)> _last = [];
    private readonly int _targets;

    /// <param name="keepsPartitions">Each record goes to the partition that it came from, however many the target has.</param>
    /// <exception cref="RefusedCallException">The marks were made for another number of partitions.</exception>
    public ReplayMarks(List<Arguments> given, LedPartition[] targets, bool keepsPartitions)
    {
        _targets = targets.Length;
        foreach (Arguments mark in given)
        {
            if (!keepsPartitions && mark.Number<int>("targets") != _targets)
            {
                throw RefusedCallException.Invalid(
                    $"{targets[0].Topic} has got more partitions, so the replay would copy some messages twice and miss others.");
            }

            Add(mark.Number<int>("target"), (mark.Number<int>("partition"), mark.Number<long>("offset")));
        }
    }

    /// <summary>Whether a record for a partition of the target has been copied or skipped.</summary>
    public bool Includes(int target, (int Partition, long Offset) source) =>
        _last.TryGetValue(target, out var last) && source.CompareTo(last) <= 0;

    public void Add(int target, (int Partition, long Offset) source)
    {
        if (!Includes(target, source)) _last[target] = source;
    }

    public JsonObject Describe(int target, (int Partition, long Offset) source) =>
        new() { ["target"] = target, ["targets"] = _targets, ["partition"] = source.Partition, ["offset"] = source.Offset };

    public JsonArray ToJson() => _last.ToJson(mark => Describe(mark.Key, mark.Value));
}
