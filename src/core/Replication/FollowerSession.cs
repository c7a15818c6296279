using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Replication;

/// <summary>The follower's side of a fetch session (KIP-227): the session id and epoch for the next request.</summary>
internal sealed class FollowerSession
{
    private const int None = 0;
    private const int OpenEpoch = 0;

    public int Id { get; private set; }

    public int Epoch { get; private set; }

    /// <summary>Whether the next request is a full fetch.</summary>
    public bool IsFull => Epoch == OpenEpoch;

    /// <summary>Advances the session after a successful response.</summary>
    public void HandleResponse(int sessionId)
    {
        Id = sessionId;
        Epoch = sessionId == None ? OpenEpoch : Epoch == int.MaxValue ? 1 : Epoch + 1;
    }

    /// <summary>Handles a session error. The next request opens a new session, replacing the old one if the leader still has it.</summary>
    public void HandleError(ErrorCode error)
    {
        if (error == ErrorCode.FetchSessionIdNotFound) Id = None;
        Epoch = OpenEpoch;
    }

    /// <summary>Handles a request that got no response: the leader's session state is now unknown.</summary>
    public void HandleLostResponse() => Epoch = OpenEpoch;
}
