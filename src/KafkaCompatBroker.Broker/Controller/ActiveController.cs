using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>
/// The active controller, in this process or another, whichever leads at the moment. Others are reached over two connections: the broker's
/// life must not wait behind what it asks for clients. A controller that cannot be reached in time shows as <see cref="TimeoutException"/>
/// in the broker's life and as REQUEST_TIMED_OUT elsewhere.
/// </summary>
/// <param name="local">This node's controller, null when it has none.</param>
/// <param name="lifecycle">For registration and heartbeats.</param>
/// <param name="requests">For the rest.</param>
/// <param name="heartbeatTimeout">Longest wait for an answer about the broker's life.</param>
/// <param name="requestTimeout">Longest wait for other answers.</param>
public sealed class ActiveController(
    ControllerShell? local, ControllerChannel lifecycle, ControllerChannel requests, TimeSpan heartbeatTimeout, TimeSpan requestTimeout)
        : IActiveController
{
    public async Task<TResponse> AskAsync<TRequest, TResponse>(TRequest request, ControllerCall<TResponse> call, CancellationToken token)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>
    {
        (ControllerChannel channel, TimeSpan timeout) = call.TooLate is null ? (lifecycle, heartbeatTimeout) : (requests, requestTimeout);
        try
        {
            if (call.Client is { } client)
            {
                using WireBuffer body = new();
                request.Write(body, client.ApiVersion);
                return (TResponse)await channel.PassOnAsync<TResponse>(
                    client, body.ToArray(), local is null ? null : async () => await call.Here(local), timeout).ConfigureAwait(false);
            }

            return await channel.CallAsync(() => request, local is null ? null : () => call.Here(local), call.ErrorOf, timeout, token)
                .ConfigureAwait(false);
        }
        catch (TimeoutException) when (call.TooLate is not null)
        {
            return call.TooLate();
        }
    }

    /// <inheritdoc cref="ControllerChannel.IsQuorumGoneAsync"/>
    public Task<bool> IsQuorumGoneAsync() => lifecycle.IsQuorumGoneAsync();

    /// <summary>Asks another node that leads the quorum how its voters are.</summary>
    /// <exception cref="TimeoutException">None could be reached, or none leads.</exception>
    public Task<DescribeQuorumResponse> DescribeQuorumAsync() => requests.CallAsync<DescribeQuorumRequest, DescribeQuorumResponse>(
        static () => new DescribeQuorumRequest { Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [new()] }] },
        null, static answer => answer.ErrorCode, heartbeatTimeout, CancellationToken.None);
}
