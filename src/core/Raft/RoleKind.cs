namespace KafkaCompatBroker.Raft;

/// <summary>
/// The roles of a node. An observer is no role of its own: it is an unattached node or a follower that the current voter set does not name,
/// and it may become a voter, or cease to be one, with the next voters record.
/// </summary>
public enum RoleKind
{
    /// <summary>Knows an epoch but no responsive leader.</summary>
    Unattached,

    /// <summary>Pulls the log from a leader.</summary>
    Follower,

    /// <summary>Requests pre-votes (KIP-996) without incrementing its epoch.</summary>
    Prospective,

    /// <summary>Stands for election in a new epoch.</summary>
    Candidate,

    /// <summary>Leads the epoch.</summary>
    Leader,

    /// <summary>Was the leader of the epoch, and notifies the voters that it has resigned.</summary>
    Resigned,
}
