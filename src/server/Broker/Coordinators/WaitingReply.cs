using System.Threading.Tasks.Sources;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>A pending reply of any response type, as the runtime stores it.</summary>
internal interface IWaitingReply
{
    /// <summary>Sends the shard's response.</summary>
    void Send();

    /// <summary>Sends an error instead. Does nothing if a response was already sent.</summary>
    void Fail(ErrorCode error);
}

/// <summary>
/// The pending reply to one shard command; used once. The request handler resumes where the response is sent, inside the mailbox. Work that
/// it posts from there runs later, so a command never runs inside another command of the same shard.
/// </summary>
internal class WaitingReply<TResponse> : Reply<TResponse>, IWaitingReply, IValueTaskSource<ShardResult<TResponse>>
    where TResponse : class
{
    private ManualResetValueTaskSourceCore<ShardResult<TResponse>> _completion;
    private int _isSent;

    /// <summary>Awaited at most once.</summary>
    public ValueTask<ShardResult<TResponse>> Completion => new(this, _completion.Version);

    public void Send() => Complete(new(ErrorCode.None, Response));

    public void Fail(ErrorCode error) => Complete(new(error, null));

    public ShardResult<TResponse> GetResult(short token) => _completion.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _completion.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _completion.OnCompleted(continuation, state, token, flags);

    private void Complete(ShardResult<TResponse> response)
    {
        if (Interlocked.Exchange(ref _isSent, 1) == 0) _completion.SetResult(response);
    }
}
