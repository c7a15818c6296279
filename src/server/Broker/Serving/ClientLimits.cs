using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>The quotas that apply to one client; its connection caches them until quotas change.</summary>
internal sealed class ClientLimits(QuotaTerm term, Principal principal, string? clientId, ClientLimit?[] byKind)
{
    public ClientLimit? this[QuotaKind kind] => byKind[(int)kind];

    /// <summary>Whether any quota applies to this client.</summary>
    public bool IsLimited { get; } = Array.Exists(byKind, static limit => limit is not null);

    public bool IsValidFor(QuotaTerm now, Principal currentPrincipal, string? id) =>
        ReferenceEquals(term, now) && ReferenceEquals(principal, currentPrincipal) && string.Equals(clientId, id, StringComparison.Ordinal);
}

/// <summary>A quota and its usage.</summary>
internal sealed record ClientLimit(double PerSecond, QuotaUsage Usage);

/// <summary>One generation of the quota table. A new generation invalidates all cached lookups.</summary>
internal sealed class QuotaTerm(QuotaTable table)
{
    public QuotaTable Table => table;
}
