using System.Text.RegularExpressions;
using KafkaCompatBroker.Coordinators;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>Explains where a kind of state comes from, by the prefix of its ids and the client that created it. Thread-safe.</summary>
internal sealed partial class StateOrigins(bool isByTopic)
{
    private const int ClientsMax = 32;
    private const int TextLengthMax = 100;

    // A client is named only if it has created at least this part of the state. Others may share its topics or its prefix.
    private const int SuspiciousPercent = 10;

    // By the pattern of their ids, because Java's clients number theirs, or put the transactional id into them.
    private readonly Dictionary<(string Pattern, string Host), (string Name, long Count, string LastId)> _clients = [];

    public void NoteCreation(string id, string clientId, string clientHost)
    {
        clientId = clientId[..Math.Min(clientId.Length, TextLengthMax)];
        string pattern = Digits().Replace(clientId, "*");
        lock (_clients)
        {
            if (!_clients.TryGetValue((pattern, clientHost), out var known) && _clients.Count == ClientsMax)
            {
                _clients.Remove(_clients.MinBy(static each => each.Value.Count).Key);
            }

            _clients[(pattern, clientHost)] = ((known.Name ?? clientId) == clientId ? clientId : pattern, known.Count + 1, id);
        }
    }

    public string Describe(StateHolder[] holders)
    {
        (string prefix, long percent) = FindPrefix(holders);
        string text = prefix.Length == 0 ? "" : $"; {(isByTopic ? "topics" : "ids")} that begin with '{prefix}' hold {percent} % of that";
        long count = holders.Where(holder => HasPrefix(holder.Id)).Sum(static holder => holder.Count);
        lock (_clients)
        {
            var creator = _clients.Where(each => HasPrefix(each.Value.LastId)).OrderBy(static each => -each.Value.Count).FirstOrDefault();
            return count == 0 || creator.Value.Count * 100 < count * SuspiciousPercent
                ? text : $"{text}; their busiest creator is client '{Cut(creator.Value.Name)}' at {creator.Key.Host.TrimStart('/')}";
        }

        bool HasPrefix(string id) => Cut(id).StartsWith(prefix, StringComparison.Ordinal);
    }

    // Follows the heaviest next letter. A longer prefix says more, so it may hold less. Trailing digits are usually a counter.
    private static (string Prefix, long Percent) FindPrefix(StateHolder[] holders)
    {
        long total = Math.Max(1, holders.Sum(static holder => holder.Bytes));
        (string Prefix, long Percent, double Score) best = ("", 0, 0);
        for (int at = 0; at < TextLengthMax; at++)
        {
            holders = [.. holders.Where(holder => holder.Id.Length > at).GroupBy(holder => holder.Id[at])
                .MaxBy(static same => same.Sum(static holder => holder.Bytes)) ?? Enumerable.Empty<StateHolder>()];
            long percent = holders.Sum(static holder => holder.Bytes) * 100 / total;
            if (percent < 10) break;
            double score = percent * Math.Sqrt(at + 1);
            bool isCounter = char.IsAsciiDigit(holders[0].Id[at]) && holders.Length > 1;
            if (score > best.Score && !isCounter) best = (Cut(holders[0].Id[..(at + 1)]), percent, score);
        }

        return (best.Prefix, best.Percent);
    }

    // Clients choose these texts, and they reach a terminal.
    private static string Cut(string text) =>
        string.Concat(text.Take(TextLengthMax).Select(static letter => char.IsControl(letter) ? '?' : letter));

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();
}
