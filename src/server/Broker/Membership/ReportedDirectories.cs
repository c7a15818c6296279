using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Membership;

/// <summary>What a broker's heartbeats report about its log directories.</summary>
/// <param name="Cordoned">The directories that take no new replicas now (KIP-1066).</param>
/// <param name="Failures">The directories that have failed; null for a broker without directories.</param>
public sealed record ReportedDirectories(Func<IReadOnlyList<Uuid>> Cordoned, DirectoryFailures? Failures);
