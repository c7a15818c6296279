using System.Net;
using KafkaCompatBroker.Broker.Handlers.Data;
using KafkaCompatBroker.Broker.Handlers.Mirrors;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>Calls a broker's real handlers of Produce, Fetch and ListOffsets.</summary>
internal sealed class BrokerRequests(BrokerProcess broker)
{
    public const long Latest = -1;
    public const long Earliest = -2;

    /// <summary>How long a write waits for the replicas.</summary>
    public const int CommitTimeoutMs = 300;

    private static readonly ListenerIdentity Listener = new("PLAINTEXT", ApiListeners.Broker, "PLAINTEXT");
    private static readonly IPEndPoint Address = new(IPAddress.Loopback, 0);

    private readonly ListOffsetsHandler _offsets = new(broker.Host, new InstantDiskReads());
    private readonly FetchHandler _fetches = new(
        broker.Host,
        new FetchSessions(slots: broker.Random.Pick([1, 100, 100]), FetchSessions.EvictionMs, broker.Random.Fork()),
        new WaitingFetches(broker.Timers, new InstantDiskReads()),
        bytesMax: 8_000);

    // The verifier uses sockets to reach coordinators, so transactional records take another route here.
    private readonly ProduceHandler _produces = new(broker.Host, broker.Timers, verifier: null!, new InstantDiskReads());

    public async Task<FetchResponse?> FetchAsync(FetchRequest request, long connectionId = 0, CancellationToken closed = default)
    {
        RequestContext context = Context(ApiKey.Fetch, 17, connectionId, closed);
        FetchResponse response = await _fetches.HandleAsync(context, request, closed);
        foreach (FetchResponse.FetchableTopicResponse topic in response.Responses)
        {
            foreach (FetchResponse.PartitionData partition in topic.Partitions) partition.Records = partition.Records?.ToArray();
        }

        context.DisposeLeases();
        return response;
    }

    public async Task<ListOffsetsResponse.ListOffsetsPartitionResponse?> ListOffsetAsync(
        TopicPartition name, int leaderEpoch, long which, int replicaId)
    {
        ListOffsetsRequest.ListOffsetsPartition asked =
            new() { PartitionIndex = name.Partition, CurrentLeaderEpoch = leaderEpoch, Timestamp = which };
        ListOffsetsRequest request = new() { ReplicaId = replicaId, Topics = [new() { Name = name.Topic, Partitions = [asked] }] };
        return (await _offsets.HandleAsync(Context(ApiKey.ListOffsets, 9), request, CancellationToken.None)).Topics[0].Partitions[0];
    }

    public async Task<ProduceResponse.PartitionProduceResponse?> ProduceAsync(TopicPartition name, byte[] batch, short acks)
    {
        ProduceRequest request = new()
        {
            Acks = acks,
            TimeoutMs = CommitTimeoutMs,
            TopicData = [new() { Name = name.Topic, PartitionData = [new() { Index = name.Partition, Records = batch }] }],
        };
        long? end = broker.Find(name)?.Log.LogEndOffset;
        ProduceResponse? response = await _produces.HandleAsync(Context(ApiKey.Produce, 12), request, CancellationToken.None);
        ProduceResponse.PartitionProduceResponse answer = response!.Responses[0].PartitionResponses[0];
        broker.History.Note(Situation.DuplicateRecognized, answer.ErrorCode == ErrorCode.None && answer.BaseOffset < end);
        broker.History.Note(Situation.AppendRefusedByDisk, answer.ErrorCode == ErrorCode.KafkaStorageError);
        return answer;
    }

    public async Task<ProduceResponse.PartitionProduceResponse?> ProduceInTransactionAsync(
        TopicPartition name, byte[] batch, ProducerClaim claim, int sequence, bool addsPartition)
    {
        if (broker.Find(name) is not { } partition) return new() { ErrorCode = ErrorCode.NotLeaderOrFollower };
        (ErrorCode error, VerificationGuard? guard) = await broker.Coordinators.VerifyAsync(partition, claim, sequence, addsPartition);
        if (error != ErrorCode.None) return new() { ErrorCode = error };
        AppendOutcome outcome = partition.Append(batch, acks: -1, broker.WallMs, allowsZstd: true, out PartitionView view, guard);
        ProduceResponse.PartitionProduceResponse response = new() { ErrorCode = outcome.Error, BaseOffset = outcome.BaseOffset };
        if (outcome.Error != ErrorCode.None) return response;
        WaitingProduce waiting = new(broker.Timers);
        waiting.Add(partition, view.LeaderEpoch, outcome.LastOffset + 1, response);
        await waiting.WaitAsync(CommitTimeoutMs);
        return response;
    }

    public async Task<AppendMirroredResponse.PartitionResult?> AppendMirroredAsync(TopicIdPartition id, long expectedEnd, byte[] batches)
    {
        // The leader writes into the bytes, and the network may deliver a request twice.
        AppendMirroredRequest.PartitionData data =
            new() { PartitionIndex = id.Partition, ExpectedEndOffset = expectedEnd, Records = batches.ToArray() };
        AppendMirroredRequest request =
            new() { TimeoutMs = CommitTimeoutMs, Topics = [new() { TopicId = id.TopicId, Partitions = [data] }] };
        AppendMirroredHandler handler = new(broker.Host, broker.Timers);
        return (await handler.HandleAsync(Context(ApiKey.AppendMirrored, 0), request, CancellationToken.None)).Topics[0].Partitions[0];
    }

    /// <summary>Handles a request of another broker's tiered storage.</summary>
    public async Task<object?> HandleAsync(object request) => request switch
    {
        FetchRequest fetch => await FetchAsync(fetch),
        ListOffsetsRequest list => await _offsets.HandleAsync(Context(ApiKey.ListOffsets, 11), list, default),
        ProduceRequest produce => await _produces.HandleAsync(Context(ApiKey.Produce, 12), produce, default),
        _ => await new OffsetForLeaderEpochHandler(broker.Host)
            .HandleAsync(Context(ApiKey.OffsetForLeaderEpoch, 4), (OffsetForLeaderEpochRequest)request, default),
    };

    private RequestContext Context(ApiKey key, short version, long connectionId = 0, CancellationToken closed = default) => new()
    {
        ApiKey = key,
        ApiVersion = version,
        CorrelationId = 0,
        ClientId = null,
        Session = new ClientSession(closed),
        Listener = Listener,
        ConnectionId = connectionId,
        RemoteAddress = Address,
        LocalAddress = Address,
        WallClockMs = broker.WallMs,
    };
}
