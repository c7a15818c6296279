using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.OAuth;
using static KafkaCompatBroker.Broker.Handlers.Security.Rights.Asking;

namespace KafkaCompatBroker.Broker.Handlers.Security.Rights;

/// <summary>The rights to properties, resource by resource: those of brokers, loggers and subscriptions belong to the cluster.</summary>
internal static class ConfigGuards
{
    private const sbyte Logger = (sbyte)ConfigResourceType.BrokerLogger;

    public static Passage<DescribeConfigsResponse> Describe(RequestContext context, DescribeConfigsRequest request)
    {
        // One unknown type spoils the whole request.
        bool isSpoilt = request.Resources.Any(static resource => !IsKnown(resource.ResourceType));
        (request.Resources, DescribeConfigsRequest.DescribeConfigsResource[] refused) = Part(request.Resources, resource =>
            !isSpoilt && May(context, AclOperation.DescribeConfigs, resource.ResourceType, resource.ResourceName));
        if (refused.Length == 0) return default;
        return new Action<DescribeConfigsResponse>(response => response.Results =
        [
            .. response.Results,
            .. from resource in refused
               let code = isSpoilt ? ErrorCode.InvalidRequest : RefusalOf(resource.ResourceType)
               select new DescribeConfigsResponse.DescribeConfigsResult
               {
                   ErrorCode = code,
                   ErrorMessage = code.Text(),
                   ResourceType = resource.ResourceType,
                   ResourceName = resource.ResourceName,
               },
        ]);
    }

    public static Passage<AlterConfigsResponse> Alter(RequestContext context, AlterConfigsRequest request)
    {
        (request.Resources, Refusal[] refused) = Sift(context, request.Resources, static one => (one.ResourceType, one.ResourceName));
        return new Action<AlterConfigsResponse>(response => response.Responses =
        [
            .. response.Responses,
            .. refused.Select(static one => new AlterConfigsResponse.AlterConfigsResourceResponse
            {
                ErrorCode = one.Code, ErrorMessage = one.Text, ResourceType = one.Type, ResourceName = one.Name,
            }),
        ]);
    }

    public static Passage<IncrementalAlterConfigsResponse> AlterSome(RequestContext context, IncrementalAlterConfigsRequest request)
    {
        (request.Resources, Refusal[] refused) = Sift(context, request.Resources, static one => (one.ResourceType, one.ResourceName));
        return new Action<IncrementalAlterConfigsResponse>(response => response.Responses =
        [
            .. response.Responses,
            .. refused.Select(static one => new IncrementalAlterConfigsResponse.AlterConfigsResourceResponse
            {
                ErrorCode = one.Code, ErrorMessage = one.Text, ResourceType = one.Type, ResourceName = one.Name,
            }),
        ]);
    }

    private static (T[] Allowed, Refusal[] Refused) Sift<T>(RequestContext context, T[] resources, Func<T, (sbyte Type, string Name)> keyOf)
    {
        bool isAtBroker = context.Listener.Kind == ApiListeners.Broker;
        (T[] allowed, T[] refused) = Part(resources, resource => keyOf(resource) is var (type, name)
            && May(context, type == Logger && !isAtBroker ? AclOperation.ClusterAction : AclOperation.AlterConfigs, type, name));
        HashSet<(sbyte, string)> twice = Twice(refused.Select(keyOf));
        return (allowed, [.. refused.Select(keyOf).Select(one => Refuse(one.Type, one.Name))]);

        Refusal Refuse(sbyte type, string name) =>
            twice.Contains((type, name)) || !IsKnown(type) || (type == Logger && context.ApiKey == ApiKey.AlterConfigs)
                ? new(type, name, ErrorCode.InvalidRequest, "The resource is named twice, or is of a type that this request cannot change.")
                : new(type, name, RefusalOf(type), isAtBroker && type == Logger ? null : RefusalOf(type).Text());
    }

    private static bool IsKnown(sbyte type) => type > 0 && Enum.IsDefined((ConfigResourceType)type);

    private static bool May(RequestContext context, AclOperation operation, sbyte type, string name) => (ConfigResourceType)type switch
    {
        ConfigResourceType.Topic => context.MayTopic(operation, name),
        ConfigResourceType.Group => context.MayGroup(operation, name),
        _ => context.MayCluster(operation),
    };

    private static ErrorCode RefusalOf(sbyte type) => (ConfigResourceType)type switch
    {
        ConfigResourceType.Topic => ErrorCode.TopicAuthorizationFailed,
        ConfigResourceType.Group => ErrorCode.GroupAuthorizationFailed,
        _ => ErrorCode.ClusterAuthorizationFailed,
    };

    private sealed record Refusal(sbyte Type, string Name, ErrorCode Code, string? Text);
}
