namespace KafkaCompatBroker.Metadata.Quotas;

/// <summary>The set of clients whose usage counts against one quota.</summary>
/// <param name="User">Name of the principal, null for all users.</param>
/// <param name="ClientId">Client id, null for all client ids.</param>
public readonly record struct QuotaShare(string? User, string? ClientId);

/// <summary>The quota that applies to a client.</summary>
/// <param name="Share">The clients that share the quota.</param>
/// <param name="PerSecond">The maximum usage per second.</param>
public readonly record struct QuotaLimit(QuotaShare Share, double PerSecond);
