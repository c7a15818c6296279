using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.OAuth;
using static KafkaCompatBroker.Broker.Handlers.Security.Rights.Asking;
using static KafkaCompatBroker.Protocol.Messages.DeleteTopicsResponse;
using static KafkaCompatBroker.Protocol.Messages.MetadataResponse;

namespace KafkaCompatBroker.Broker.Handlers.Security.Rights;

/// <summary>The rights to topics as such: to see, create, enlarge and delete them.</summary>
internal sealed class TopicGuards(ClusterView cluster)
{
    private const short FirstVersionWithNoneAsEmpty = 1;

    /// <summary>Topics without DESCRIBE are refused, or left out where all are asked for. Creation needs CREATE as well.</summary>
    public Passage<MetadataResponse> Metadata(RequestContext context, MetadataRequest request)
    {
        if (request.Topics is null || (context.ApiVersion < FirstVersionWithNoneAsEmpty && request.Topics.Length == 0))
        {
            return new Action<MetadataResponse>(response =>
            {
                response.Topics =
                    [.. response.Topics.Where(topic => context.MayQuietly(AclOperation.Describe, AclResourceType.Topic, topic.Name!))];
                TellOperations(context, response);
            });
        }

        (request.Topics, MetadataRequest.MetadataRequestTopic[] refused) = Part(request.Topics, topic =>
            NameOf(topic) is not { } name || (context.MayTopic(AclOperation.Describe, name) && MayCreate(context, request, topic)));
        bool isNothingLeft = request.Topics.Length == 0;
        return new Action<MetadataResponse>(response =>
        {
            TellOperations(context, response);
            response.Topics =
            [
                // The first version takes an empty list for everything.
                .. isNothingLeft ? [] : response.Topics,
                .. refused.DistinctBy(static topic => (topic.Name, topic.TopicId)).Select(static topic => new MetadataResponseTopic
                {
                    ErrorCode = ErrorCode.TopicAuthorizationFailed,
                    Name = topic.TopicId == default ? topic.Name : null,
                    TopicId = topic.TopicId,
                    TopicAuthorizedOperations = AuthorizedOperations.Omitted,
                }),
            ];
        });
    }

    /// <summary>CREATE on the cluster, else on each topic. The settings of a new topic are shown with DESCRIBE_CONFIGS only.</summary>
    public static Passage<CreateTopicsResponse> CreateTopics(RequestContext context, CreateTopicsRequest request)
    {
        CreateTopicsRequest.CreatableTopic[] refused = [];
        if (!context.MayQuietly(AclOperation.Create, AclResourceType.Cluster))
            (request.Topics, refused) = Part(request.Topics, topic => context.MayTopic(AclOperation.Create, topic.Name));
        HashSet<string> invalid = [TopicName.ClusterMetadata, .. Twice(refused.Select(static topic => topic.Name))];
        return new Action<CreateTopicsResponse>(response =>
        {
            foreach (CreateTopicsResponse.CreatableTopicResult topic in response.Topics)
            {
                if (topic.ErrorCode != ErrorCode.None
                    || context.MayQuietly(AclOperation.DescribeConfigs, AclResourceType.Topic, topic.Name))
                {
                    continue;
                }

                topic.TopicConfigErrorCode = ErrorCode.TopicAuthorizationFailed;
                topic.NumPartitions = topic.ReplicationFactor = -1;
                topic.Configs = [];
            }

            response.Topics =
            [
                .. response.Topics,
                .. from name in refused.Select(static topic => topic.Name).Distinct(StringComparer.Ordinal)
                   let code = invalid.Contains(name) ? ErrorCode.InvalidRequest : ErrorCode.TopicAuthorizationFailed
                   let text = invalid.Contains(name) ? code.Text() : "Authorization failed."
                   select new CreateTopicsResponse.CreatableTopicResult { Name = name, ErrorCode = code, ErrorMessage = text },
            ];
        });
    }

    public static Passage<CreatePartitionsResponse> CreatePartitions(RequestContext context, CreatePartitionsRequest request)
    {
        (request.Topics, CreatePartitionsRequest.CreatePartitionsTopic[] refused) = Part(
            request.Topics, topic => context.MayTopic(AclOperation.Alter, topic.Name));
        if (refused.Length == 0) return default;
        return new Action<CreatePartitionsResponse>(response => response.Results =
        [
            .. response.Results,
            .. refused.CountBy(static topic => topic.Name).Select(static named => new CreatePartitionsResponse.CreatePartitionsTopicResult
            {
                Name = named.Key,
                ErrorCode = named.Value > 1 ? ErrorCode.InvalidRequest : ErrorCode.TopicAuthorizationFailed,
                ErrorMessage = named.Value > 1 ? "Duplicate topic name." : null,
            }),
        ]);
    }

    /// <summary>DELETE on the cluster, else on each topic. What exists, and what an id is called, is told with DESCRIBE only.</summary>
    public Passage<DeleteTopicsResponse> DeleteTopics(RequestContext context, DeleteTopicsRequest request)
    {
        if (context.MayQuietly(AclOperation.Delete, AclResourceType.Cluster)) return default;
        List<(string? Name, Uuid Id)> refused = [];
        request.Topics = [.. request.Topics.Where(topic => Keep(topic.Name, topic.TopicId))];
        request.TopicNames = [.. request.TopicNames.Where(name => Keep(name, default))];
        DeletableTopicResult[] refusals =
            [.. refused.CountBy(static one => one).Select(one => RefuseDeletion(context, one.Key.Name, one.Key.Id, one.Value > 1))];
        return new Action<DeleteTopicsResponse>(response => response.Responses = [.. response.Responses, .. refusals]);

        // Not even a missing topic passes without the right: it may be there when the controller comes to it.
        bool Keep(string? asked, Uuid id)
        {
            bool isAllowed = (id == default ? asked : cluster.Image.Topic(id)?.Name) is { } name
                && (id != default || context.MayTopic(AclOperation.Describe, name)) && context.MayTopic(AclOperation.Delete, name);
            if (!isAllowed) refused.Add((asked, id));
            return isAllowed;
        }
    }

    public static ListPartitionReassignmentsResponse Refuse(ListPartitionReassignmentsRequest request, ErrorCode code, string text) => new()
    {
        ErrorCode = code,
        ErrorMessage = text,
        Topics = [.. (request.Topics ?? []).Select(static topic => new ListPartitionReassignmentsResponse.OngoingTopicReassignment
        {
            Name = topic.Name,
            Partitions = [.. topic.PartitionIndexes.Select(static index =>
                new ListPartitionReassignmentsResponse.OngoingPartitionReassignment { PartitionIndex = index })],
        })],
    };

    private DeletableTopicResult RefuseDeletion(RequestContext context, string? asked, Uuid id, bool isTwice)
    {
        string? name = asked ?? cluster.Image.Topic(id)?.Name;
        (ErrorCode code, string? told) = isTwice || (asked is null) == (id == default) ? (ErrorCode.InvalidRequest, asked)
            : name is null ? (ErrorCode.UnknownTopicId, null)
            : !context.MayQuietly(AclOperation.Describe, AclResourceType.Topic, name) ? (ErrorCode.TopicAuthorizationFailed, asked)
            : (cluster.Image.Topic(name) is null ? ErrorCode.UnknownTopicOrPartition : ErrorCode.TopicAuthorizationFailed, name);
        return new DeletableTopicResult { Name = told, TopicId = id, ErrorCode = code, ErrorMessage = code.Text() };
    }

    private string? NameOf(MetadataRequest.MetadataRequestTopic topic) =>
        topic.TopicId == default ? topic.Name : cluster.Image.Topic(topic.TopicId)?.Name;

    private bool MayCreate(RequestContext context, MetadataRequest request, MetadataRequest.MetadataRequestTopic topic) =>
        topic.TopicId != default || cluster.Image.Topic(topic.Name!) is not null
        || !request.AllowAutoTopicCreation || !cluster.BrokerValues().Boolean("auto.create.topics.enable")
        || context.MayQuietly(AclOperation.Create, AclResourceType.Cluster) || context.MayTopic(AclOperation.Create, topic.Name!);

    private static void TellOperations(RequestContext context, MetadataResponse response)
    {
        foreach (MetadataResponseTopic topic in response.Topics)
        {
            if (topic.TopicAuthorizedOperations != AuthorizedOperations.Omitted)
                topic.TopicAuthorizedOperations = context.OperationsOnTopic(topic.Name!);
        }

        if (response.ClusterAuthorizedOperations != AuthorizedOperations.Omitted)
            response.ClusterAuthorizedOperations = context.OperationsOnCluster();
    }
}
