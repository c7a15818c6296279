namespace KafkaCompatBroker.Coordinators;

/// <summary>Why a request needs memory. When that is short, they are refused in this order.</summary>
public enum StateNeed
{
    /// <summary>A new group, producer, transactional id or partition.</summary>
    Newcomer,

    /// <summary>More state for a client that exists.</summary>
    Growth,

    /// <summary>The little that an existing client needs to go on working, for example after its restart.</summary>
    Survival,
}

/// <summary>The memory that all shards of one coordinator on a node share.</summary>
public interface IStateBound
{
    /// <summary>While this is false, so little is in use that nobody needs to ask.</summary>
    bool IsWatched { get; }

    bool Admits(StateNeed need);

    /// <summary>Decides whether a client may add to the state with this id, and counts that. Returns why not, or null.</summary>
    string? Admit(StateNeed need, string id, string clientId, string clientHost);
}

/// <summary>A group, transactional id or topic, with the memory that it takes.</summary>
/// <param name="Count">How many pieces of state it stands for.</param>
public readonly record struct StateHolder(string Id, long Bytes, long Count = 1);
