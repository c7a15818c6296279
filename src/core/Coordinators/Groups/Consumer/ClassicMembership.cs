namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>The JoinGroup parameters of a classic-protocol member of a consumer group.</summary>
/// <param name="Protocols">Its supported protocols. The first is the one that its last JoinGroup response named.</param>
internal sealed record ClassicMembership(int SessionTimeoutMs, IReadOnlyList<ClassicMembership.Offer> Protocols)
{
    public bool SameAs(ClassicMembership? other) =>
        other is not null && SessionTimeoutMs == other.SessionTimeoutMs && Protocols.Count == other.Protocols.Count &&
        Protocols.Zip(other.Protocols)
            .All(static pair => pair.First.Name == pair.Second.Name && pair.First.Metadata.AsSpan().SequenceEqual(pair.Second.Metadata));

    /// <summary>A client-side assignor with the subscription as the client encoded it for that.</summary>
    internal sealed record Offer(string Name, byte[] Metadata);
}
