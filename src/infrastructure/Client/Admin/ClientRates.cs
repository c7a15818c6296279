using System.Diagnostics.CodeAnalysis;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.DescribeClientsResponse;

namespace KafkaCompatBroker.Client.Admin;

/// <summary>The traffic per second of one client id, user and address, over all brokers.</summary>
/// <param name="User">Null for the sum of the clients for which a broker had no memory.</param>
/// <param name="IsInternal">Whether the client is a node of the cluster.</param>
public sealed record ClientRate(string? ClientId, string? User, string? Host, bool IsInternal)
{
    public IReadOnlyList<string> Software { get; init; } = [];

    public IReadOnlyList<string> Listeners { get; init; } = [];

    /// <summary>Those that were open at the end of the measurement.</summary>
    public int Connections { get; init; }

    public double BytesIn { get; init; }

    public double BytesOut { get; init; }

    public double Requests { get; init; }

    /// <summary>1,000 for each connection that is throttled all the time.</summary>
    public double ThrottledMs { get; init; }
}

/// <summary>The clients that are connected or were active during a measurement. The brokers in the two lists are not included.</summary>
/// <param name="UnavailableBrokers">Those that did not respond twice in time, or restarted in between.</param>
/// <param name="UnsupportedBrokers">Those that lack DescribeClients.</param>
public sealed record ClientRates(
    IReadOnlyList<ClientRate> Clients, IReadOnlyList<int> UnavailableBrokers, IReadOnlyList<int> UnsupportedBrokers)
{
    // After this time, the rows of clients that have disconnected in between may have expired.
    private const long RowLifetimeMs = 60_000;

    /// <summary>Stands in for the response of a broker that lacks the request.</summary>
    public static DescribeClientsResponse Unsupported => new() { ErrorCode = ErrorCode.UnsupportedVersion };

    /// <summary>Asks each broker twice and subtracts. Each broker's own clock gives the time in between.</summary>
    /// <param name="ask">Sends DescribeClients to a broker. Returns null if that does not respond.</param>
    /// <param name="pause">Waits between the two rounds.</param>
    public static async Task<ClientRates> MeasureAsync(
        IEnumerable<int> brokers, Func<int, Task<DescribeClientsResponse?>> ask, Func<Task> pause)
    {
        int[] ids = [.. brokers.Order()];
        DescribeClientsResponse?[] first = await Task.WhenAll(ids.Select(ask)).WithoutHostPool();
        if (Array.Exists(first, HasTotals)) await pause().WithoutHostPool();
        DescribeClientsResponse?[] second = await Task.WhenAll(
            ids.Zip(first, (id, response) => HasTotals(response) ? ask(id) : Task.FromResult(response))).WithoutHostPool();

        List<ClientRate> parts = [];
        List<int> unavailable = [];
        List<int> unsupported = [];
        foreach ((int id, DescribeClientsResponse? before, DescribeClientsResponse? after) in ids.Zip(first, second))
        {
            if (HasTotals(before) && HasTotals(after) && AreComparable(before, after)) parts.AddRange(Subtract(before, after));
            else if (after?.ErrorCode == ErrorCode.UnsupportedVersion) unsupported.Add(id);
            else unavailable.Add(id);
        }

        var clients = parts.GroupBy(static part => (part.ClientId, part.User, part.Host, part.IsInternal));
        return new([.. clients.Select(static same => same.Aggregate(Add))], unavailable, unsupported);
    }

    private static bool HasTotals([NotNullWhen(true)] DescribeClientsResponse? response) => response?.ErrorCode == ErrorCode.None;

    private static bool AreComparable(DescribeClientsResponse before, DescribeClientsResponse after) =>
        after.IncarnationId == before.IncarnationId && after.NowMs - before.NowMs is > 0 and < RowLifetimeMs;

    private static IEnumerable<ClientRate> Subtract(DescribeClientsResponse before, DescribeClientsResponse after)
    {
        double seconds = (after.NowMs - before.NowMs) / 1000.0;
        Dictionary<long, ClientData> earlier = before.Clients.ToDictionary(static row => row.RowId);
        return
            from row in after.Clients
            let start = earlier.GetValueOrDefault(row.RowId) ?? new ClientData()
            where row.Connections > 0 || row.BytesIn > start.BytesIn || row.BytesOut > start.BytesOut
            select new ClientRate(row.ClientId, row.User, row.Host, row.IsInternal)
            {
                Software = row.Software is null ? [] : [row.Software],
                Listeners = row.Listener is null ? [] : [row.Listener],
                Connections = row.Connections,
                BytesIn = (row.BytesIn - start.BytesIn) / seconds,
                BytesOut = (row.BytesOut - start.BytesOut) / seconds,
                Requests = (row.Requests - start.Requests) / seconds,
                ThrottledMs = (row.ThrottledMs - start.ThrottledMs) / seconds,
            };
    }

    private static ClientRate Add(ClientRate sum, ClientRate part) => sum with
    {
        Software = [.. sum.Software.Union(part.Software)],
        Listeners = [.. sum.Listeners.Union(part.Listeners)],
        Connections = sum.Connections + part.Connections,
        BytesIn = sum.BytesIn + part.BytesIn,
        BytesOut = sum.BytesOut + part.BytesOut,
        Requests = sum.Requests + part.Requests,
        ThrottledMs = sum.ThrottledMs + part.ThrottledMs,
    };
}
