using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Network;

namespace KafkaCompatBroker.Broker.Serving.Quotas;

/// <summary>
/// The current quotas of users and client ids (KIP-13, KIP-124, KIP-546, KIP-599) and their usage. Without quotas a request costs one field
/// read. Each node counts its own usage, as in Kafka; the active controller counts partition mutations.
/// </summary>
public sealed class ClientQuotas(ConfigValues values, TimerQueue timers, TimeProvider time)
{
    // Idle usage expires like Kafka's sensors; a client that returns later starts from zero.
    private const long ForgottenAfterMs = 3_600_000;
    private const long UnchargedForgottenAfterMs = 60_000;
    private const int SweepCountMin = 1024;

    // A usage with its windows and its place in the table, but without its names.
    private const int UsageBytes = 500;

    private readonly QuotaWindows _windows = Windows(values, ServerDefinitions.QuotaWindowNum, ServerDefinitions.QuotaWindowSizeSeconds);
    private readonly QuotaWindows _mutationWindows =
        Windows(values, ControllerDefinitions.ControllerQuotaWindowNum, ControllerDefinitions.ControllerQuotaWindowSizeSeconds);
    private readonly ConcurrentDictionary<(QuotaKind Kind, QuotaShare Share), QuotaUsage> _usages = [];
    private readonly Lock _changing = new();
    private volatile QuotaTerm? _term;
    private int _sweepAtCount = SweepCountMin;
    private long _bytes;

    /// <summary>Above this estimate, the usages that have been idle longest are forgotten.</summary>
    public long BytesMax { get; init; } = long.MaxValue;

    internal TimeProvider Time => time;

    /// <summary>Monotonic time in milliseconds, in which usage is counted.</summary>
    internal long NowMs => timers.NowMs;

    internal QuotaWindows RateWindows => _windows;

    /// <summary>The usages that have not expired.</summary>
    internal IEnumerable<KeyValuePair<(QuotaKind Kind, QuotaShare Share), QuotaUsage>> Usages =>
        _usages.Where(entry => NowMs - entry.Value.LastUsedMs is >= 0 and < ForgottenAfterMs);

    /// <summary>Applies the quotas of the newest image and of every later one.</summary>
    public void SubscribeTo(MetadataPublisher publisher) => publisher.Subscribe(TakeOver, (before, after, _) =>
    {
        if (!ReferenceEquals(before.ClientQuotas, after.ClientQuotas)) TakeOver(after);
    });

    /// <summary>The quotas of a request that has just been read; null when its client is not limited.</summary>
    internal RequestQuota? Of(ClientSession session, string? clientId, Connection connection)
    {
        if (_term is not { } term || LimitsOf(term, session, clientId) is not { IsLimited: true } limits) return null;
        return new RequestQuota(this, limits, session.Throttle ??= new ConnectionThrottle(connection, timers));
    }

    /// <summary>The quotas of a forwarded request; the forwarding broker throttles the client.</summary>
    internal RequestQuota? OfForwarded(ClientSession session, string? clientId) =>
        _term is { } term && LimitsOf(term, session, clientId) is { IsLimited: true } limits
            ? new RequestQuota(this, limits, null) : null;

    private ClientLimits LimitsOf(QuotaTerm term, ClientSession session, string? clientId)
    {
        if (session.Limits is { } known && known.IsValidFor(term, session.Principal, clientId)) return known;
        var byKind = new ClientLimit?[Enum.GetValues<QuotaKind>().Length];
        foreach (QuotaKind kind in Enum.GetValues<QuotaKind>())
        {
            if (term.Table.Find(kind, session.Principal.Name, clientId) is { } limit)
            {
                byKind[(int)kind] = new ClientLimit(limit.PerSecond, UsageOf(kind, limit.Share));
            }
        }

        return session.Limits = new ClientLimits(term, session.Principal, clientId, byKind);
    }

    private QuotaUsage UsageOf(QuotaKind kind, QuotaShare share)
    {
        if (_usages.TryGetValue((kind, share), out QuotaUsage? known)) return known;
        if (Volatile.Read(ref _bytes) >= BytesMax || _usages.Count >= Volatile.Read(ref _sweepAtCount)) Sweep();
        Interlocked.Add(ref _bytes, BytesOf(share));
        return _usages.GetOrAdd(
            (kind, share),
            static (key, start) => new QuotaUsage(start.Windows) { CreatedMs = start.NowMs, LastUsedMs = long.MaxValue },
            (Windows: kind == QuotaKind.ControllerMutation ? _mutationWindows : _windows, NowMs));
    }

    // Removes expired usage and invalidates cached lookups, so that a connected client does not keep a usage that its other connections no
    // longer share.
    private void Sweep()
    {
        lock (_changing)
        {
            long nowMs = NowMs;
            foreach (((QuotaKind, QuotaShare) key, QuotaUsage usage) in _usages)
            {
                bool hasExpired = usage.LastUsedMs == long.MaxValue
                    ? nowMs - usage.CreatedMs > UnchargedForgottenAfterMs : nowMs - usage.LastUsedMs > ForgottenAfterMs;
                if (hasExpired) _usages.TryRemove(key, out _);
            }

            ForgetLongestIdle();
            _sweepAtCount = Math.Max(SweepCountMin, _usages.Count * 2);
            if (_term is { } term) _term = new QuotaTerm(term.Table);
        }
    }

    // Frees a quarter, so that the next new client does not sort them again.
    private void ForgetLongestIdle()
    {
        var usages = _usages.ToArray();
        long[] usedMs = Array.ConvertAll(
            usages, static each => each.Value.LastUsedMs == long.MaxValue ? each.Value.CreatedMs : each.Value.LastUsedMs);
        Array.Sort(usedMs, usages);
        long bytes = 0;
        for (int at = usages.Length - 1; at >= 0; at--)
        {
            if (bytes < BytesMax / 4 * 3) bytes += BytesOf(usages[at].Key.Share);
            else _usages.TryRemove(usages[at]);
        }

        Volatile.Write(ref _bytes, bytes);
    }

    private static long BytesOf(QuotaShare share) =>
        UsageBytes + (sizeof(char) * ((share.User?.Length ?? 0) + (share.ClientId?.Length ?? 0)));

    private void TakeOver(MetadataImage image)
    {
        QuotaTable table = QuotaTable.Of(image.ClientQuotas);
        lock (_changing) _term = table.IsEmpty ? null : new QuotaTerm(table);
    }

    private static QuotaWindows Windows(ConfigValues values, ConfigDefinition<int> count, ConfigDefinition<int> sizeSeconds) =>
        new(values.Get(count), values.Get(sizeSeconds) * 1000L);
}
