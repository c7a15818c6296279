using System.Globalization;
using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>The min.insync.replicas that the balancer has set for a topic, and the topic's own value before that.</summary>
internal sealed record MinimumNote(string Held, string? Before)
{
    public override string ToString() => $"{Held};{Before}";
}

/// <summary>The balancer's notes in one image, each parsed once. <see cref="BalanceNotes"/> describes the kinds.</summary>
internal sealed class ParsedNotes
{
    public ParsedNotes(MetadataImage image)
    {
        Source = OwnNotes.Of(image);
        foreach ((string name, string text) in Source)
        {
            int keyStart = name.IndexOf('.', StringComparison.Ordinal) + 1;
            if (!TryAdd(image, name[..keyStart], name[keyStart..], text)) Useless.Add(name);
        }
    }

    /// <summary>The same object for as long as no note changes.</summary>
    public IReadOnlyDictionary<string, string> Source { get; }

    public bool IsOnce => Source.ContainsKey(BalanceNotes.Once);

    public bool IsPaused => Source.ContainsKey(BalanceNotes.Paused);

    /// <summary>Changes with each reassignment by an operator; null if there has been none lately.</summary>
    public string? Reassigned => Source.GetValueOrDefault(BalanceNotes.Reassigned);

    /// <summary>The brokers with a <see cref="NodeIntent"/>.</summary>
    public List<int> Nodes { get; } = [];

    public List<int> FullBrokers { get; } = [];

    public HashSet<Uuid> PinnedTopics { get; } = [];

    public Dictionary<Uuid, int> RequestedFactors { get; } = [];

    public Dictionary<Uuid, MinimumNote> Minimums { get; } = [];

    /// <summary>Every move that has a note, whether or not it is still running.</summary>
    public List<OwnMove> Moves { get; } = [];

    public HashSet<TopicIdPartition> TakenByOperator { get; } = [];

    /// <summary>The names of notes that are malformed, whose topic has been deleted, or whose decommission has ended.</summary>
    public List<string> Useless { get; } = [];

    private static int? Number(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : null;

    private static TopicImage? TopicOf(MetadataImage image, string id) => Uuid.TryParse(id, out Uuid parsed) ? image.Topic(parsed) : null;

    private static (TopicImage, int)? PartitionOf(MetadataImage image, string key) =>
        key.Split('.') is [var id, var number] && TopicOf(image, id) is { } topic && Number(number) is { } index ? (topic, index) : null;

    private bool TryAdd(MetadataImage image, string kind, string key, string text)
    {
        switch (kind)
        {
            case BalanceNotes.Node or BalanceNotes.Full:
                if (Number(key) is not { } broker) return false;
                (kind == BalanceNotes.Node ? Nodes : FullBrokers).Add(broker);
                return true;
            case BalanceNotes.Spare:
                return Number(key) is { } voter && image.IntentOf(voter) == NodeIntent.Decommission;
            case BalanceNotes.Pin:
                return TopicOf(image, key) is { } pinned && PinnedTopics.Add(pinned.Id);
            case BalanceNotes.Factor:
                return TopicOf(image, key) is { } changing && Number(text) is > 0 and var factor
                    && RequestedFactors.TryAdd(changing.Id, factor);
            case BalanceNotes.Minimum:
                return TopicOf(image, key) is { } topic && text.Split(';') is [var held, var before]
                    && Minimums.TryAdd(topic.Id, new(held, before.Length == 0 ? null : before));
            case BalanceNotes.Move:
                return TryAddMove(image, key, text);
            case BalanceNotes.Taken:
                return PartitionOf(image, key) is var (owner, index) && TakenByOperator.Add(new(owner.Id, index));
            default:
                // The note has no key, or it is not the balancer's.
                return true;
        }
    }

    private bool TryAddMove(MetadataImage image, string key, string text)
    {
        if (PartitionOf(image, key) is not var (topic, index)
            || text.Split(';') is not [var goalName, var source, var target, var leaders, var followers]
            || !Enum.TryParse(goalName, out BalanceGoal goal) || Number(source) is not { } from || Number(target) is not { } to)
        {
            return false;
        }

        string[][] throttled = new[] { leaders, followers }.ToArray(static list => list.Split(',', StringSplitOptions.RemoveEmptyEntries));
        Moves.Add(new OwnMove(topic, new Move(topic.Name, index, goal, from, to, 0), throttled)
        {
            IsTaken = Source.ContainsKey(BalanceNotes.Taken + key),
        });
        return true;
    }
}
