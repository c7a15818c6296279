namespace KafkaCompatBroker.Network.Requests;

/// <summary>What the reading side of a connection does.</summary>
internal enum ReaderState
{
    /// <summary>A thread is reading or handling frames.</summary>
    Running,

    /// <summary>The transport will report readiness.</summary>
    Waiting,

    /// <summary>Paused by back-pressure; the thread that frees capacity resumes it.</summary>
    Paused,

    /// <summary>Finished; the receive buffer is released.</summary>
    Stopped,
}
