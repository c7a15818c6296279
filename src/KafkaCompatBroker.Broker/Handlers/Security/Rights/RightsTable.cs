using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using static KafkaCompatBroker.Broker.Handlers.Security.Rights.Asking;
using static KafkaCompatBroker.Protocol.Messages.DescribeUserScramCredentialsResponse;

namespace KafkaCompatBroker.Broker.Handlers.Security.Rights;

/// <summary>
/// The right that each API asks for, listed once for each kind of listener. What brokers only pass on is looked at by the controller.
/// </summary>
public static class RightsTable
{
    /// <summary>What clients of brokers need.</summary>
    public static RequestRights OfBrokers(Authorizer authorizer, ClusterView cluster)
    {
        DataGuards data = new(cluster);
        TopicGuards topics = new(cluster);
        GroupGuards groups = new(cluster);
        GroupDescribeGuards described = new(cluster);
        OffsetGuards offsets = new(cluster);
        TransactionGuards transactions = new(cluster);
        RequestRights rights = new RequestRights(authorizer)
            .AddOpen(
                ApiKey.ApiVersions, ApiKey.SaslHandshake, ApiKey.SaslAuthenticate, ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry)
            // The handlers ask: a session remembers partitions, and a page has room for so many that may be seen.
            .AddOpen(ApiKey.Fetch, ApiKey.DescribeTopicPartitions)
            .Add<ProduceRequest, ProduceResponse?>(data.Produce)
            .Add<ListOffsetsRequest, ListOffsetsResponse>(DataGuards.ListOffsets)
            .Add<DeleteRecordsRequest, DeleteRecordsResponse>(DataGuards.DeleteRecords)
            .Add<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>(DataGuards.OffsetForLeaderEpoch)
            .Add<DescribeProducersRequest, DescribeProducersResponse>(DataGuards.DescribeProducers)
            .Cluster<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>(AclOperation.Alter, DataGuards.Refuse)
            .Cluster<DescribeLogDirsRequest, DescribeLogDirsResponse>(
                AclOperation.Describe, static (_, code, _) => new() { ErrorCode = code })
            .Add<MetadataRequest, MetadataResponse>(topics.Metadata)
            .Add<FindCoordinatorRequest, FindCoordinatorResponse>(GroupGuards.FindCoordinator)
            .Add<JoinGroupRequest, JoinGroupResponse>(GroupGuards.JoinGroup)
            .Add<SyncGroupRequest, SyncGroupResponse>(GroupGuards.SyncGroup)
            .Add<HeartbeatRequest, HeartbeatResponse>(GroupGuards.Heartbeat)
            .Add<LeaveGroupRequest, LeaveGroupResponse>(GroupGuards.LeaveGroup)
            .Add<DescribeGroupsRequest, DescribeGroupsResponse>(GroupDescribeGuards.Classic)
            .Add<ListGroupsRequest, ListGroupsResponse>(GroupGuards.ListGroups)
            .Add<DeleteGroupsRequest, DeleteGroupsResponse>(GroupGuards.DeleteGroups)
            .Add<OffsetCommitRequest, OffsetCommitResponse>(offsets.OffsetCommit)
            .Add<OffsetFetchRequest, OffsetFetchResponse>(offsets.OffsetFetch)
            .Add<OffsetDeleteRequest, OffsetDeleteResponse>(OffsetGuards.OffsetDelete)
            .Add<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(groups.ConsumerGroupHeartbeat)
            .Add<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(described.Consumer)
            .Add<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>(groups.ShareGroupHeartbeat)
            .Add<ShareGroupDescribeRequest, ShareGroupDescribeResponse>(described.Share)
            .Add<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>(groups.StreamsGroupHeartbeat)
            .Add<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>(described.Streams)
            .Add<StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateResponse>(
                GroupGuards.StreamsGroupTopologyDescriptionUpdate)
            .Add<InitProducerIdRequest, InitProducerIdResponse>(TransactionGuards.InitProducerId)
            .Add<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>(transactions.AddPartitionsToTxn)
            .Add<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>(TransactionGuards.AddOffsetsToTxn)
            .Add<EndTxnRequest, EndTxnResponse>(TransactionGuards.EndTxn)
            .Add<TxnOffsetCommitRequest, TxnOffsetCommitResponse>(offsets.TxnOffsetCommit)
            .Add<WriteTxnMarkersRequest, WriteTxnMarkersResponse>(TransactionGuards.WriteTxnMarkers)
            .Add<DescribeTransactionsRequest, DescribeTransactionsResponse>(TransactionGuards.DescribeTransactions)
            .Add<ListTransactionsRequest, ListTransactionsResponse>(TransactionGuards.ListTransactions)
            .Cluster<ListConfigResourcesRequest, ListConfigResourcesResponse>(
                AclOperation.DescribeConfigs, static (_, code, _) => new() { ErrorCode = code })
            .Cluster<DescribeClientQuotasRequest, DescribeClientQuotasResponse>(
                AclOperation.DescribeConfigs, static (_, code, _) => new() { ErrorCode = code, ErrorMessage = null, Entries = null })
            .Add<DescribeClusterRequest, DescribeClusterResponse>(DescribeCluster);
        return AddCommon(ShareGuards.AddTo(rights, cluster));
    }

    /// <summary>What is asked of controllers, by nodes of the cluster, by brokers for their clients, and by administrators.</summary>
    public static RequestRights OfControllers(Authorizer authorizer, ClusterView cluster)
    {
        TopicGuards topics = new(cluster);
        RequestRights rights = new RequestRights(authorizer)
            .AddOpen(ApiKey.ApiVersions, ApiKey.SaslHandshake, ApiKey.SaslAuthenticate)
            .AddOpen(ApiKey.CreateDelegationToken, ApiKey.RenewDelegationToken, ApiKey.ExpireDelegationToken)
            .Add<CreateTopicsRequest, CreateTopicsResponse>(TopicGuards.CreateTopics)
            .Add<DeleteTopicsRequest, DeleteTopicsResponse>(topics.DeleteTopics)
            .Add<CreatePartitionsRequest, CreatePartitionsResponse>(TopicGuards.CreatePartitions)
            .Add<AlterConfigsRequest, AlterConfigsResponse>(ConfigGuards.Alter)
            .Cluster<AlterClientQuotasRequest, AlterClientQuotasResponse>(AclOperation.AlterConfigs, WholeRequestErrors.To)
            .Cluster<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>(AclOperation.Alter, WholeRequestErrors.To)
            .Cluster<CreateAclsRequest, CreateAclsResponse>(AclOperation.Alter, WholeRequestErrors.To)
            .Cluster<DeleteAclsRequest, DeleteAclsResponse>(AclOperation.Alter, WholeRequestErrors.To)
            .Add<ElectLeadersRequest, ElectLeadersResponse>(ElectLeaders)
            .Cluster<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>(AclOperation.Alter, WholeRequestErrors.To)
            .Cluster<UpdateFeaturesRequest, UpdateFeaturesResponse>(AclOperation.Alter, WholeRequestErrors.To)
            .Cluster<UnregisterBrokerRequest, UnregisterBrokerResponse>(AclOperation.Alter, WholeRequestErrors.To)
            .Cluster<UnregisterControllerRequest, UnregisterControllerResponse>(AclOperation.Alter, WholeRequestErrors.To)
            .Cluster<AddRaftVoterRequest, AddRaftVoterResponse>(
                AclOperation.Alter, static (_, code, text) => new() { ErrorCode = code, ErrorMessage = text })
            .Cluster<RemoveRaftVoterRequest, RemoveRaftVoterResponse>(
                AclOperation.Alter, static (_, code, text) => new() { ErrorCode = code, ErrorMessage = text })
            .Add<DescribeClusterRequest, DescribeClusterResponse>(static (context, request) => context.MayCluster(AclOperation.Alter)
                ? DescribeCluster(context, request)
                : new DescribeClusterResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed, ErrorMessage = RefusalText })
            .Cluster<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse>(AclOperation.Describe, TopicGuards.Refuse)
            .Cluster<DescribeQuorumRequest, DescribeQuorumResponse>(
                AclOperation.Describe, static (_, code, text) => new() { ErrorCode = code, ErrorMessage = text });
        return AddCommon(AddNodes(rights));
    }

    private static Passage<DescribeClusterResponse> DescribeCluster(RequestContext context, DescribeClusterRequest request) =>
        new Action<DescribeClusterResponse>(response =>
        {
            if (response.ClusterAuthorizedOperations != AuthorizedOperations.Omitted)
                response.ClusterAuthorizedOperations = context.OperationsOnCluster();
        });

    private static Passage<ElectLeadersResponse> ElectLeaders(RequestContext context, ElectLeadersRequest request)
    {
        if (context.MayCluster(AclOperation.Alter)) return default;
        ElectLeadersResponse refusal = WholeRequestErrors.To(request, ErrorCode.ClusterAuthorizationFailed, RefusalText);
        // The first version has errors of partitions only.
        if (context.ApiVersion == 0) refusal.ErrorCode = ErrorCode.None;
        return refusal;
    }

    private static RequestRights AddCommon(RequestRights rights) => rights
        .Add<DescribeConfigsRequest, DescribeConfigsResponse>(ConfigGuards.Describe)
        .Add<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(ConfigGuards.AlterSome)
        .Cluster<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse>(
            AclOperation.Describe, static (request, code, _) => new()
            {
                ErrorCode = code,
                ErrorMessage = null,
                Results = [.. (request.Users ?? []).Select(_ => new DescribeUserScramCredentialsResult
                {
                    ErrorCode = code, ErrorMessage = null,
                })],
            })
        .Cluster<DescribeAclsRequest, DescribeAclsResponse>(
            AclOperation.Describe, static (_, code, text) => new() { ErrorCode = code, ErrorMessage = text })
        // Who may ask for tokens depends on how he has logged in; the handlers ask.
        .AddOpen(ApiKey.DescribeDelegationToken);

    private static RequestRights AddNodes(RequestRights rights) => rights
        .Node<FetchRequest, FetchResponse>(static (_, code, _) => new() { ErrorCode = code })
        .Node<FetchSnapshotRequest, FetchSnapshotResponse>(static (_, code, _) => new() { ErrorCode = code })
        .Node<VoteRequest, VoteResponse>(static (_, code, _) => new() { ErrorCode = code })
        .Node<BeginQuorumEpochRequest, BeginQuorumEpochResponse>(static (_, code, _) => new() { ErrorCode = code })
        .Node<EndQuorumEpochRequest, EndQuorumEpochResponse>(static (_, code, _) => new() { ErrorCode = code })
        .Node<UpdateRaftVoterRequest, UpdateRaftVoterResponse>(static (_, code, _) => new() { ErrorCode = code })
        .Node<EnvelopeRequest, EnvelopeResponse>(static (_, code, _) => new() { ErrorCode = code })
        .Node<BrokerRegistrationRequest, BrokerRegistrationResponse>(WholeRequestErrors.To)
        .Node<BrokerHeartbeatRequest, BrokerHeartbeatResponse>(WholeRequestErrors.To)
        .Node<AllocateProducerIdsRequest, AllocateProducerIdsResponse>(WholeRequestErrors.To)
        .Node<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse>(WholeRequestErrors.To)
        .Node<AlterPartitionRequest, AlterPartitionResponse>(WholeRequestErrors.To)
        .Node<ControllerRegistrationRequest, ControllerRegistrationResponse>(WholeRequestErrors.To);

    private static RequestRights Node<TRequest, TResponse>(this RequestRights rights, Func<TRequest, ErrorCode, string, TResponse> refuse)
        where TRequest : class, IRequest<TRequest>
        where TResponse : class, IMessage => rights.Cluster(AclOperation.ClusterAction, refuse);

    /// <summary>One right on the cluster, or the whole request is refused.</summary>
    internal static RequestRights Cluster<TRequest, TResponse>(
        this RequestRights rights, AclOperation operation, Func<TRequest, ErrorCode, string, TResponse> refuse)
        where TRequest : class, IRequest<TRequest>
        where TResponse : class, IMessage => rights.Add<TRequest, TResponse>((context, request) =>
            context.MayCluster(operation) ? default(Passage<TResponse>)
            : refuse(request, ErrorCode.ClusterAuthorizationFailed, RefusalText));
}
