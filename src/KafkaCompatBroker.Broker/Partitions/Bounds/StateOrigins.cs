using KafkaCompatBroker.Coordinators;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>Explains where one kind of state comes from, by the prefix of its ids and the client that has created it. Thread-safe.</summary>
internal sealed class StateOrigins(bool isByTopic)
{
    private const int ClientsMax = 32;
    private const int TextLengthMax = 100;

    // Innocent clients share a topic, and ids without a prefix say nothing. A client must then have created this much to be named.
    private const int SuspiciousCount = 100;

    private readonly Dictionary<(string Id, string Host), (long Count, string LastId)> _clients = [];

    public void NoteCreation(string id, string clientId, string clientHost)
    {
        (string, string) client = (clientId[..Math.Min(clientId.Length, TextLengthMax)], clientHost);
        lock (_clients)
        {
            if (!_clients.TryGetValue(client, out var known) && _clients.Count == ClientsMax)
            {
                _clients.Remove(_clients.MinBy(static each => each.Value.Count).Key);
            }

            _clients[client] = (known.Count + 1, id);
        }
    }

    public string Describe(StateHolder[] holders)
    {
        (string prefix, long percent) = FindPrefix(holders);
        string text = prefix.Length == 0 ? "" : $"; {(isByTopic ? "topics" : "ids")} that begin with '{prefix}' hold {percent} % of that";
        lock (_clients)
        {
            var creator = _clients.Where(each => Cut(each.Value.LastId).StartsWith(prefix, StringComparison.Ordinal))
                .OrderByDescending(static each => each.Value.Count).FirstOrDefault();
            return creator.Value.Count < (isByTopic || prefix.Length == 0 ? SuspiciousCount : 1)
                ? text : $"{text}; their busiest creator is client '{Cut(creator.Key.Id)}' at {creator.Key.Host.TrimStart('/')}";
        }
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
}
