using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>
/// Builds the response for a request that a controller rejects as a whole, with the error in the fields that the API has for it.
/// </summary>
internal static class WholeRequestErrors
{
    public static CreateTopicsResponse To(CreateTopicsRequest request, ErrorCode code, string text) => new()
    {
        Topics =
            request.Topics.ToArray(topic =>
                new CreateTopicsResponse.CreatableTopicResult { Name = topic.Name, ErrorCode = code, ErrorMessage = text }),
    };

    public static DeleteTopicsResponse To(DeleteTopicsRequest request, ErrorCode code, string text) => new()
    {
        Responses =
        [
            .. request.TopicNames.ToArray(name =>
                new DeleteTopicsResponse.DeletableTopicResult { Name = name, ErrorCode = code, ErrorMessage = text }),
            .. request.Topics.ToArray(topic =>
                new DeleteTopicsResponse.DeletableTopicResult
                {
                    Name = topic.Name, TopicId = topic.TopicId, ErrorCode = code, ErrorMessage = text,
                }),
        ],
    };

    public static CreatePartitionsResponse To(CreatePartitionsRequest request, ErrorCode code, string text) => new()
    {
        Results =
            request.Topics.ToArray(topic =>
                new CreatePartitionsResponse.CreatePartitionsTopicResult { Name = topic.Name, ErrorCode = code, ErrorMessage = text }),
    };

    public static AlterConfigsResponse To(AlterConfigsRequest request, ErrorCode code, string text) => new()
    {
        Responses = request.Resources.ToArray(resource => new AlterConfigsResponse.AlterConfigsResourceResponse
        {
            ErrorCode = code,
            ErrorMessage = text,
            ResourceType = resource.ResourceType,
            ResourceName = resource.ResourceName,
        }),
    };

    public static IncrementalAlterConfigsResponse To(IncrementalAlterConfigsRequest request, ErrorCode code, string text) => new()
    {
        Responses = request.Resources.ToArray(resource => new IncrementalAlterConfigsResponse.AlterConfigsResourceResponse
        {
            ErrorCode = code,
            ErrorMessage = text,
            ResourceType = resource.ResourceType,
            ResourceName = resource.ResourceName,
        }),
    };

    public static ElectLeadersResponse To(ElectLeadersRequest request, ErrorCode code, string text) => new()
    {
        ErrorCode = code,
        ReplicaElectionResults = (request.TopicPartitions ?? []).ToArray(topic => new ElectLeadersResponse.ReplicaElectionResult
        {
            Topic = topic.Topic,
            PartitionResult = topic.Partitions.ToArray(index => new ElectLeadersResponse.PartitionResultData
            {
                PartitionId = index,
                ErrorCode = code,
                ErrorMessage = text,
            }),
        }),
    };

    public static CreateDelegationTokenResponse To(CreateDelegationTokenRequest request, ErrorCode code, string text) =>
        new() { ErrorCode = code, IssueTimestampMs = -1, ExpiryTimestampMs = -1, MaxTimestampMs = -1 };

    public static RenewDelegationTokenResponse To(RenewDelegationTokenRequest request, ErrorCode code, string text) =>
        new() { ErrorCode = code, ExpiryTimestampMs = -1 };

    public static ExpireDelegationTokenResponse To(ExpireDelegationTokenRequest request, ErrorCode code, string text) =>
        new() { ErrorCode = code, ExpiryTimestampMs = -1 };

    public static CreateAclsResponse To(CreateAclsRequest request, ErrorCode code, string text) => new()
    {
        Results =
            request.Creations.ToArray(_ => new CreateAclsResponse.AclCreationResult { ErrorCode = code, ErrorMessage = text }),
    };

    public static DeleteAclsResponse To(DeleteAclsRequest request, ErrorCode code, string text) => new()
    {
        FilterResults =
            request.Filters.ToArray(_ => new DeleteAclsResponse.DeleteAclsFilterResult { ErrorCode = code, ErrorMessage = text }),
    };

    public static AlterPartitionReassignmentsResponse To(AlterPartitionReassignmentsRequest request, ErrorCode code, string text) => new()
    {
        ErrorCode = code,
        ErrorMessage = text,
        Responses = request.Topics.ToArray(topic => new AlterPartitionReassignmentsResponse.ReassignableTopicResponse
        {
            Name = topic.Name,
            Partitions = topic.Partitions.ToArray(partition => new AlterPartitionReassignmentsResponse.ReassignablePartitionResponse
            {
                PartitionIndex = partition.PartitionIndex,
                ErrorCode = code,
                ErrorMessage = text,
            }),
        }),
    };

    public static UnregisterBrokerResponse To(UnregisterBrokerRequest request, ErrorCode code, string text) =>
        new() { ErrorCode = code, ErrorMessage = text };

    public static UpdateFeaturesResponse To(UpdateFeaturesRequest request, ErrorCode code, string text) =>
        new() { ErrorCode = code, ErrorMessage = text };

    public static AlterPartitionResponse To(AlterPartitionRequest request, ErrorCode code, string text) => new() { ErrorCode = code };

    public static BrokerRegistrationResponse To(BrokerRegistrationRequest request, ErrorCode code, string text) =>
        new() { ErrorCode = code };

    public static BrokerHeartbeatResponse To(BrokerHeartbeatRequest request, ErrorCode code, string text) => new() { ErrorCode = code };

    public static AllocateProducerIdsResponse To(AllocateProducerIdsRequest request, ErrorCode code, string text) =>
        new() { ErrorCode = code };

    public static ControllerRegistrationResponse To(ControllerRegistrationRequest request, ErrorCode code, string text) =>
        new() { ErrorCode = code, ErrorMessage = text };

    public static AssignReplicasToDirsResponse To(AssignReplicasToDirsRequest request, ErrorCode code, string text) =>
        new() { ErrorCode = code };

    public static ReportReplicasResponse To(ReportReplicasRequest request, ErrorCode code, string text) => new() { ErrorCode = code };

    public static UnregisterControllerResponse To(UnregisterControllerRequest request, ErrorCode code, string text) =>
        new() { ErrorCode = code, ErrorMessage = text };

    public static AlterClientQuotasResponse To(AlterClientQuotasRequest request, ErrorCode code, string text) => new()
    {
        Entries = request.Entries.ToArray(entry => new AlterClientQuotasResponse.EntryData
        {
            ErrorCode = code,
            ErrorMessage = text,
            Entity =
                entry.Entity.ToArray(part =>
                    new AlterClientQuotasResponse.EntityData { EntityType = part.EntityType, EntityName = part.EntityName }),
        }),
    };

    public static AlterUserScramCredentialsResponse To(AlterUserScramCredentialsRequest request, ErrorCode code, string text) => new()
    {
        Results = request.Deletions.Select(static deletion => deletion.Name)
            .Concat(request.Upsertions.Select(static upsertion => upsertion.Name))
        .Distinct(StringComparer.Ordinal)
            .ToArray(user =>
                new AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult
                {
                    User = user,
                    ErrorCode = code,
                    ErrorMessage = text,
                }),
    };
}
