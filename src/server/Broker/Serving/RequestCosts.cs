using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>Estimates of the memory that a request takes beyond its frame, its decoded objects and its encoded response.</summary>
internal static class RequestCosts
{
    /// <summary>The objects of a response take about this many times its size on the wire.</summary>
    public const int ObjectBytesPerWireByte = 3;

    /// <summary>One object of a response with a few fields, such as a partition or a property, and its place in an array.</summary>
    public const int PartBytes = 72;

    // A listing is as large as the node's state, which is bounded. This charge limits how many are built at once.
    private const int ListingBytes = 4 * 1024 * 1024;
    private const int UsualMemberBytesMax = 1024 * 1024;

    /// <summary>What is charged before the body is decoded.</summary>
    public static long OfBody(ApiKey api, int bodyBytes) => api switch
    {
        // These copy no bytes out of their frames.
        ApiKey.Produce or ApiKey.Fetch => 0,

        // The coordinator decodes subscriptions and assignments.
        ApiKey.JoinGroup or ApiKey.SyncGroup when bodyBytes > UsualMemberBytesMax => 10L * bodyBytes,
        ApiKey.AppendMirrored => bodyBytes,

        // The bytes may be copied into a record or an Envelope, and that into a batch or a frame.
        _ => (3L * bodyBytes) + (IsListing(api) ? ListingBytes : 0),
    };

    /// <summary>What each element of the request's arrays causes: the handler's state for it, and its part of the response.</summary>
    public static int OfElement(ApiKey api) => api switch
    {
        // A task and a command to a coordinator for each.
        ApiKey.DeleteGroups or ApiKey.WriteTxnMarkers or ApiKey.DescribeShareGroupOffsets or ApiKey.AlterShareGroupOffsets
            or ApiKey.InitializeShareGroupState or ApiKey.ReadShareGroupState or ApiKey.WriteShareGroupState
            or ApiKey.DeleteShareGroupState or ApiKey.ReadShareGroupStateSummary => 1024,

        // Most elements are only the numbers of replicas or partitions.
        ApiKey.AlterPartition or ApiKey.AssignReplicasToDirs or ApiKey.ReportReplicas or ApiKey.ReportDisks
            or ApiKey.ConsumerGroupHeartbeat or ApiKey.StreamsGroupHeartbeat or ApiKey.DescribeLogDirs => 64,
        ApiKey.Fetch or ApiKey.ShareFetch => 512,
        _ => 256,
    };

    /// <summary>Whether the response may be large, and the request may be served again if there is no memory to encode it.</summary>
    public static bool IsQuery(ApiKey api) => IsListing(api) || api is ApiKey.Metadata or ApiKey.DescribeTopicPartitions
        or ApiKey.OffsetFetch or ApiKey.DescribeConfigs or ApiKey.DescribeProducers or ApiKey.DescribeTransactions or ApiKey.DescribeGroups
        or ApiKey.ConsumerGroupDescribe or ApiKey.ShareGroupDescribe or ApiKey.StreamsGroupDescribe or ApiKey.DescribeShareGroupOffsets;

    private static bool IsListing(ApiKey api) => api is ApiKey.ListGroups or ApiKey.ListTransactions or ApiKey.DescribeLogDirs
        or ApiKey.DescribeAcls or ApiKey.DescribeClientQuotas or ApiKey.DescribeUserScramCredentials or ApiKey.DescribeDelegationToken
        or ApiKey.ListConfigResources or ApiKey.ListPartitionReassignments or ApiKey.DescribeClients;
}
