namespace KafkaCompatBroker.Raft;

/// <summary>The node's identity and the quorum's timeouts. Defaults are those of Kafka's controller.quorum.* properties.</summary>
/// <param name="Local">This node's id and the directory id of its metadata log.</param>
public sealed record RaftOptions(ReplicaKey Local)
{
    /// <summary>
    /// How long a voter waits for votes, or for news of a leader, before it starts an election; jitter of up to as much is added.
    /// </summary>
    public int ElectionTimeoutMs { get; init; } = 1000;

    /// <summary>The longest backoff of a candidate after a lost election.</summary>
    public int ElectionBackoffMaxMs { get; init; } = 1000;

    /// <summary>A follower that has received no response from its leader for this long stops following it.</summary>
    public int FetchTimeoutMs { get; init; } = 2000;

    /// <summary>How long the leader holds a fetch when there is no new data.</summary>
    public int FetchWaitMs { get; init; } = 500;

    /// <summary>The most log bytes in one fetch response; one batch is always allowed.</summary>
    public int FetchBytesMax { get; init; } = 8 * 1024 * 1024;

    /// <summary>A request times out after this long without a response.</summary>
    public int RequestTimeoutMs { get; init; } = 2000;

    /// <summary>
    /// Synthetic negative ids of the bootstrap servers, which may know the leader when no voter is known or responds (KIP-853).
    /// </summary>
    public IReadOnlyList<int> BootstrapIds { get; init; } = [];

    /// <summary>The backoff after a failed request to a node.</summary>
    public int RetryBackoffMs { get; init; } = 20;

    /// <summary>Where this node listens as a controller, the default listener first; empty on a node that cannot be a voter.</summary>
    public IReadOnlyList<VoterEndpoint> Endpoints { get; init; } = [];

    /// <summary>Lowest kraft.version that this node can run.</summary>
    public short KRaftVersionMin { get; init; }

    /// <summary>Highest kraft.version that this node can run.</summary>
    public short KRaftVersionMax { get; init; } = 1;

    /// <summary>controller.quorum.auto.join.enable: a controller that does not vote asks the leader to change that (KIP-1186).</summary>
    public bool AutoJoins { get; init; }

    /// <summary>
    /// Whether this node needs the pre-votes of all voters while its log is empty. A voter with records grants none, so a majority that
    /// was formatted again under its first identities cannot found the cluster a second time.
    /// </summary>
    public bool FoundsWithAllVoters { get; init; }

    /// <summary>What a voters record should say of this node.</summary>
    public Voter AsVoter => new(Local, Endpoints, KRaftVersionMin, KRaftVersionMax);
}
