using System.Net;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>The connections of one session to the brokers, this one included. It retries nothing: the page calls again.</summary>
internal sealed class ClusterLink(IConsoleNode node, PeerListener listener) : IDisposable
{
    /// <summary>How long the cluster may work on a change.</summary>
    public const int ChangeTimeoutMs = 8_000;

    private const string ClientId = "kafka-console";

    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(ChangeTimeoutMs + 2_000);

    // A page that lacks one broker is better than one that waits for it.
    private static readonly TimeSpan PartTimeout = TimeSpan.FromSeconds(4);

    private readonly PeerConnections _brokers = node.Connect(listener, ClientId);

    /// <summary>For requests that a page cannot do without.</summary>
    public PartitionClient Brokers => new(_brokers, Timeout);

    /// <summary>For one broker's part of a page, and for attempts that are repeated.</summary>
    public PartitionClient OptionalBrokers => new(_brokers, PartTimeout);

    /// <summary>Sends a request to a broker; to this one when none is named.</summary>
    public Task<TResponse> SendAsync<TResponse>(IRequestFor<TResponse> request, int? broker = null)
        where TResponse : IMessage<TResponse> => Brokers.CallAsync(broker ?? node.Config.NodeId, request);

    /// <summary>The same, but any error in the response refuses the console's call.</summary>
    public async Task<TResponse> SendCheckedAsync<TResponse>(IRequestFor<TResponse> request, int? broker = null)
        where TResponse : IMessage<TResponse>, IErrorResponse
    {
        TResponse response = await SendAsync(request, broker).WithoutHostPool();
        (ErrorCode code, string? text) = ResponseErrors.First(response);
        RefusedCallException.ThrowIfError(code, text);
        return response;
    }

    /// <summary>Sends a request for one broker's part of a page; null when the broker does not respond.</summary>
    public Task<TResponse?> TrySendAsync<TResponse>(IRequestFor<TResponse> request, int broker)
        where TResponse : class, IMessage<TResponse> => UnlessSilentAsync(OptionalBrokers.CallAsync(broker, request));

    /// <summary>Null when the coordinator does not respond, or refuses.</summary>
    public async Task<GroupDescription?> TryDescribeAsync(GroupSummary group)
    {
        var call = GroupDescription.DescribeAsync(OptionalBrokers, group.Coordinator, group.Type, [group.Name], withOperations: true);
        return await UnlessSilentAsync(call).WithoutHostPool() is [{ Error: ErrorCode.None } found] ? found : null;
    }

    /// <summary>The operations on the cluster for which the user is authorized.</summary>
    public async Task<AuthorizedOperations> FindAuthorizedOperationsAsync() =>
        new((await DescribeAsync().WithoutHostPool()).ClusterAuthorizedOperations);

    /// <summary>Guards data that no Kafka API returns: the user needs Describe on the cluster.</summary>
    public async Task DemandDescribeAsync()
    {
        if (!(await FindAuthorizedOperationsAsync().WithoutHostPool()).Has(AclOperation.Describe))
        {
            RefusedCallException.ThrowIfError(ErrorCode.ClusterAuthorizationFailed);
        }
    }

    public Task<DescribeClusterResponse> DescribeAsync() => SendAsync(
        new DescribeClusterRequest { IncludeClusterAuthorizedOperations = true, IncludeFencedBrokers = true });

    /// <summary>Topics by name, with their errors; without names, all that the user may describe.</summary>
    public async Task<Topic[]> FindTopicsAsync(IEnumerable<string>? names = null) =>
        (await SendAsync(TopicRequests.Metadata(names, withOperations: true)).WithoutHostPool()).Topics;

    public async Task<Topic> FindTopicAsync(string name)
    {
        Topic topic = (await FindTopicsAsync([name]).WithoutHostPool())[0];
        RefusedCallException.ThrowIfError(
            topic.ErrorCode, topic.ErrorCode == ErrorCode.UnknownTopicOrPartition ? $"There is no topic {name}." : null);
        return topic;
    }

    /// <summary>Batches from an offset on, at least one; none when the offset has left the log. Good until the frame is reused.</summary>
    public async Task<ReadOnlyMemory<byte>> FetchAsync(LedPartition partition, long offset, int bytesMax, PooledFrame frame) =>
        (await FetchAsync(partition, offset, bytesMax, isCommitted: false, frame).WithoutHostPool()).Records.GetValueOrDefault();

    /// <summary>The same with the partition's whole response, and optionally with the isolation level read_committed.</summary>
    public async Task<FetchResponse.PartitionData> FetchAsync(
        LedPartition partition, long offset, int bytesMax, bool isCommitted, PooledFrame frame)
    {
        PartitionFetch fetch = new(partition, offset, bytesMax) { IsReadCommitted = isCommitted };
        FetchResponse.PartitionData data = await Brokers.FetchAsync(fetch, frame).WithoutHostPool();

        // A remote read that is slow or beyond its quota returns nothing, and a later fetch gets its records.
        const int RetriesMax = 20, RetryWaitMs = 500;
        for (int retries = 0; retries < RetriesMax && IsPending(); retries++)
        {
            data = await Brokers.FetchAsync(fetch with { WaitMsMax = RetryWaitMs }, frame).WithoutHostPool();
        }

        if (data.ErrorCode == ErrorCode.ThrottlingQuotaExceeded)
        {
            throw new RefusedCallException(HttpStatusCode.ServiceUnavailable, "Your quota for reading is used up; continue in a moment.");
        }

        if (data.ErrorCode != ErrorCode.OffsetOutOfRange) RefusedCallException.ThrowIfError(data.ErrorCode);
        return data;

        bool IsPending() => data.ErrorCode == ErrorCode.None && data.Records.GetValueOrDefault().IsEmpty
            && offset < (isCommitted ? data.LastStableOffset : data.HighWatermark);
    }

    public void Dispose() => _brokers.Dispose();

    /// <summary>Null when the broker does not respond.</summary>
    public static async Task<T?> UnlessSilentAsync<T>(Task<T> call)
        where T : class
    {
        try
        {
            return await call.WithoutHostPool();
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            return null;
        }
    }
}
