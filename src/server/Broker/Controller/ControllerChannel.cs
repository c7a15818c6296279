using System.Net;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>
/// A node's connection to whichever controller is active. A call is retried until its timeout while the controller is unknown, unreachable
/// or no longer active. Thread-safe.
/// </summary>
public sealed class ControllerChannel(QuorumEndpoints endpoints, int nodeId, string clientId, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(20);

    // How long a controller that has lost leadership may still take to respond.
    private static readonly TimeSpan DeposedGracePeriod = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private NodeConnection? _connection;

    /// <summary>The least time that the controller has for a response before the connection is closed.</summary>
    public TimeSpan ResponseTimeout { get; init; }

    /// <summary>Sends a request to the active controller.</summary>
    /// <param name="request">Builds the request for a remote controller.</param>
    /// <param name="here">Calls this node's controller; null if the node has none.</param>
    /// <param name="errorOf">Extracts from a response the error code that may be NOT_CONTROLLER.</param>
    /// <param name="timeout">Longest wait for the response, including retries.</param>
    /// <param name="token">Cancels the call.</param>
    /// <exception cref="TimeoutException">The controller could not be reached or did not respond in time.</exception>
    public async Task<TResponse> CallAsync<TRequest, TResponse>(
        Func<TRequest> request, Func<Task<TResponse>>? here, Func<TResponse, ErrorCode> errorOf, TimeSpan timeout, CancellationToken token)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>
    {
        long startedTicks = time.GetTimestamp();
        Exception? last = null;
        while (true)
        {
            TimeSpan left = timeout - time.GetElapsedTime(startedTicks);
            if (left <= TimeSpan.Zero)
            {
                throw new TimeoutException(last?.Message ?? $"{TRequest.ApiKey}: the active controller is not known", last);
            }

            Task change = endpoints.LeaderChange;
            try
            {
                if (here is not null && endpoints.LeaderId == nodeId)
                {
                    // The command may still fail after the wait has been cancelled.
                    return await here().Observed().WaitAsync(token).WithoutHostPool();
                }

                if (Connection() is { } connection)
                {
                    Task<TResponse> call = SendAsync<TResponse>(connection, TRequest.ApiKey, request(), timeout, left).Observed();
                    TResponse response = await UnlessDeposedAsync(call, connection.Address, change, token).WithoutHostPool();
                    // The error in the response to a forwarded request is about its client.
                    if (TRequest.ApiKey is ApiKey.BrokerRegistration or ApiKey.BrokerHeartbeat or ApiKey.ControllerRegistration)
                    {
                        connection.Peer?.Responded(TRequest.ApiKey, errorOf(response));
                    }

                    if (errorOf(response) != ErrorCode.NotController) return response;
                }
            }
            catch (Exception cause) when (cause is IOException or WireFormatException or NotLeaderException)
            {
                last = cause;
            }

            await change.WaitAsync(RetryPause, time, token).SuppressThrowing();
            token.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Whether so many voters are known to be down that no controller can be active.</summary>
    public async Task<bool> IsQuorumGoneAsync()
    {
        bool[] areDown = await Task.WhenAll(endpoints.VoterIds.ToArray(IsDownAsync)).WithoutHostPool();
        return areDown.Length > 0 && 2 * areDown.Count(static isDown => isDown) >= areDown.Length;
    }

    // A caller with little time left only stops waiting. Closing the connection would make others repeat requests that were carried out.
    private async Task<TResponse> SendAsync<TResponse>(
        NodeConnection connection, ApiKey api, IMessage sent, TimeSpan timeout, TimeSpan left)
        where TResponse : IMessage<TResponse>
    {
        using CancellationTokenSource waiting = new(left, Workers.Time);
        await connection.VersionOfAsync(api, left).WithoutHostPool();
        Task<TResponse> call = connection.CallAsync<TResponse>(api, _ => sent, timeout > ResponseTimeout ? timeout : ResponseTimeout);
        await call.Observed().WaitAsync(waiting.Token).SuppressThrowing();
        return call.IsCompleted ? await call.WithoutHostPool() : throw new TimeoutException(
            $"{api}: no response from {connection.Address.HostAndPort()} in {timeout.TotalMilliseconds:F0} ms.");
    }

    private async Task<bool> IsDownAsync(int id) => id != nodeId && endpoints.Find(id) is { } voter
        && await TcpProbe.AllRefuseAsync(await TcpProbe.ResolveAsync(voter.Host, voter.Port).WithoutHostPool()).WithoutHostPool();

    // Waits for the response until another node is known to lead: a partitioned controller would otherwise block the caller for the whole
    // timeout. While no leader is known the wait goes on, because the controller may have executed the request and would reject a retry.
    private async Task<T> UnlessDeposedAsync<T>(Task<T> response, DnsEndPoint target, Task change, CancellationToken token)
    {
        while (await Task.WhenAny(response, change).WaitAsync(token).WithoutHostPool() != response)
        {
            change = endpoints.LeaderChange;
            if (endpoints.LeaderId >= 0 && !target.Equals(endpoints.Leader)) break;
        }

        if (!response.IsCompleted)
        {
            await Task.WhenAny(response, Task.Delay(DeposedGracePeriod, time, token).OnWorker()).WithoutHostPool();
        }

        return response.IsCompleted
            ? await response.WithoutHostPool() : throw new IOException("The controller lost leadership before it responded.");
    }

    public void Dispose()
    {
        lock (_gate) _connection?.Dispose();
    }

    private NodeConnection? Connection()
    {
        lock (_gate)
        {
            if (endpoints.LeaderId == nodeId || endpoints.Leader is not { } address) return null;
            if (_connection is { IsBroken: false } connection && connection.Address.Equals(address)) return connection;
            _connection?.Dispose();
            return _connection = endpoints.Connect(endpoints.LeaderId, address, clientId);
        }
    }
}
