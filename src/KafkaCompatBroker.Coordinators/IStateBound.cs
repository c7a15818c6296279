namespace KafkaCompatBroker.Coordinators;

/// <summary>The memory that all shards of one coordinator on a node share.</summary>
public interface IStateBound
{
    /// <summary>While this is false, everything is admitted and nobody needs to ask.</summary>
    bool IsNear { get; }

    /// <summary>Whether the headroom for existing clients is used up too, so that their state must not grow either.</summary>
    bool IsExhausted { get; }

    /// <summary>The part of state.memory.bytes for this kind of state.</summary>
    long ShareBytes { get; }

    /// <summary>Decides whether a client may create state. Returns why not, with the cure, or null.</summary>
    /// <param name="headroomBytes">How far this state may exceed the bound.</param>
    string? Admit(string clientId, string clientHost, long headroomBytes = 0);
}
