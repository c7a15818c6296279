using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>
/// Sends requests to the active controller, in this process or another. A remote controller is reached over two connections, so that
/// lifecycle requests never wait behind requests made for clients. If no controller is reached in time, a lifecycle request throws <see
/// cref="TimeoutException"/> and any other request gets REQUEST_TIMED_OUT.
/// </summary>
/// <param name="local">This node's controller, null when it has none.</param>
/// <param name="lifecycle">For registration and heartbeats.</param>
/// <param name="requests">For all other requests.</param>
/// <param name="heartbeatTimeout">Timeout of registrations and heartbeats.</param>
/// <param name="requestTimeout">Timeout of all other requests.</param>
public sealed class ActiveController(
    ControllerShell? local, ControllerChannel lifecycle, ControllerChannel requests, TimeSpan heartbeatTimeout, TimeSpan requestTimeout)
        : IActiveController
{
    public async Task<TResponse> SendAsync<TRequest, TResponse>(TRequest request, ControllerCall<TResponse> call, CancellationToken token)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>
    {
        (ControllerChannel channel, TimeSpan timeout) = call.OnTimeout is null ? (lifecycle, heartbeatTimeout) : (requests, requestTimeout);
        try
        {
            if (call.Client is { } client)
            {
                using WireBuffer body = new();
                request.Write(body, client.ApiVersion);
                return (TResponse)await channel.ForwardAsync<TResponse>(
                    client, body.ToArray(), local is null ? null : async () => await call.Local(local)
                        .WithoutHostPool(), timeout).WithoutHostPool();
            }

            return await channel.CallAsync(() => request, local is null ? null : () => call.Local(local), call.ErrorOf, timeout, token)
                .WithoutHostPool();
        }
        catch (TimeoutException) when (call.OnTimeout is not null)
        {
            return call.OnTimeout();
        }
    }

    /// <inheritdoc cref="ControllerChannel.IsQuorumGoneAsync"/>
    public Task<bool> IsQuorumGoneAsync() => lifecycle.IsQuorumGoneAsync();

    /// <summary>Sends DescribeQuorum to the quorum leader, which is another node.</summary>
    /// <exception cref="TimeoutException">There is no leader, or it could not be reached.</exception>
    public Task<DescribeQuorumResponse> DescribeQuorumAsync() => requests.CallAsync<DescribeQuorumRequest, DescribeQuorumResponse>(
        PartitionRequests.DescribeQuorum, null, static response => response.ErrorCode, heartbeatTimeout, CancellationToken.None);
}
