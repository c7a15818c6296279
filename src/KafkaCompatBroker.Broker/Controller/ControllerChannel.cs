using System.Net;
using KafkaCompatBroker.Broker.Quorum;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>
/// A node's way to the active controller, whichever that is at the moment. A call is tried again while the controller is not known, cannot
/// be reached or has ceased to be active, until its time is over. Any thread.
/// </summary>
public sealed class ControllerChannel(QuorumEndpoints endpoints, int nodeId, string clientId, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(20);

    // What a controller that was deposed may still need to answer.
    private static readonly TimeSpan LastWords = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private NodeConnection? _connection;

    /// <summary>Asks the active controller.</summary>
    /// <param name="request">Makes what another node is asked.</param>
    /// <param name="here">Asks the controller of this node; null when it has none.</param>
    /// <param name="errorOf">The error in which an answer says NOT_CONTROLLER.</param>
    /// <param name="timeout">Longest wait for the answer.</param>
    /// <param name="token">Gives up at once.</param>
    /// <exception cref="TimeoutException">It could not be reached, or did not answer in time.</exception>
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
                throw new TimeoutException(last?.Message ?? $"{TRequest.ApiKey}: the active controller is not known", last);
            Task change = endpoints.LeaderChange;
            try
            {
                if (here is not null && endpoints.LeaderId == nodeId)
                    return await here().WaitAsync(token).ConfigureAwait(false);
                if (Connection() is { } connection)
                {
                    Task<TResponse> asking = connection.CallAsync<TRequest, TResponse>(request(), left);
                    TResponse answer = await UnlessDeposedAsync(asking, connection.Address, change, token).ConfigureAwait(false);
                    if (errorOf(answer) != ErrorCode.NotController) return answer;
                }
            }
            catch (Exception cause) when (cause is IOException or WireFormatException or NotLeaderException)
            {
                last = cause;
            }

            await change.WaitAsync(RetryPause, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            token.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Whether so many voters are known to be down that no controller can be active.</summary>
    public async Task<bool> IsQuorumGoneAsync()
    {
        bool[] areDown = await Task.WhenAll(endpoints.VoterIds.Select(IsDownAsync)).ConfigureAwait(false);
        return areDown.Length > 0 && 2 * areDown.Count(static isDown => isDown) >= areDown.Length;
    }

    private async Task<bool> IsDownAsync(int id) => id != nodeId && endpoints.Find(id) is { } voter
        && await Knocking.AllRefuseAsync(await Knocking.PortsAsync(voter.Host, voter.Port).ConfigureAwait(false)).ConfigureAwait(false);

    // A controller that is cut off would keep the caller for the whole time, while another already answers. One that is only out of
    // sight is waited for: it may have carried the request out, and would refuse the repetition.
    private async Task<T> UnlessDeposedAsync<T>(Task<T> answer, DnsEndPoint asked, Task change, CancellationToken token)
    {
        while (await Task.WhenAny(answer, change).WaitAsync(token).ConfigureAwait(false) != answer)
        {
            change = endpoints.LeaderChange;
            if (endpoints.LeaderId >= 0 && !asked.Equals(endpoints.Leader)) break;
        }

        if (!answer.IsCompleted) await Task.WhenAny(answer, Task.Delay(LastWords, time, token)).ConfigureAwait(false);
        return answer.IsCompleted
            ? await answer.ConfigureAwait(false) : throw new IOException("The controller that was asked does not lead any more.");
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
            return _connection = new NodeConnection(address, clientId, endpoints.Security) { Link = endpoints.Link };
        }
    }
}
