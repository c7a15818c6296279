using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Configs;

/// <summary>Authorizes access to configurations by resource. Those of brokers, loggers and subscriptions belong to the cluster.</summary>
internal static class ConfigAuthorization
{
    private const sbyte Logger = (sbyte)ConfigResourceType.BrokerLogger;

    /// <summary>Splits resources into those that the client may alter and the errors for the others.</summary>
    /// <remarks>Topic rules and groups decide what users may do, as ACLs do, so changing them needs ALTER on the cluster too.</remarks>
    public static (T[] Allowed, Refusal[] Refused) SplitAlterable<T>(
        RequestContext context, T[] resources, Func<T, (sbyte Type, string Name)> keyOf, Func<T, IEnumerable<string>> namesOf)
    {
        bool isAtBroker = context.Listener.Kind == ApiListeners.Broker;
        (T[] allowed, T[] refused) = Split(resources, resource => keyOf(resource) is var (type, name)
            && May(context, type == Logger && !isAtBroker ? AclOperation.ClusterAction : AclOperation.AlterConfigs, type, name)
            && (type != (sbyte)ConfigResourceType.Broker || !namesOf(resource).Any(ChangesRights)
                || context.MayCluster(AclOperation.Alter)));
        HashSet<(sbyte, string)> twice = Duplicates(refused.Select(keyOf));
        return (allowed, refused.Select(keyOf).ToArray(entry => Refuse(entry.Type, entry.Name)));

        Refusal Refuse(sbyte type, string name) =>
            twice.Contains((type, name)) || !IsKnown(type) || (type == Logger && context.ApiKey == ApiKey.AlterConfigs)
                ? new(type, name, ErrorCode.InvalidRequest, "The resource is named twice, or is of a type that this request cannot change.")
                : new(type, name, RefusalOf(type), isAtBroker && type == Logger ? null : RefusalOf(type).Text());
    }

    public static bool IsKnown(sbyte type) => type > 0 && Enum.IsDefined((ConfigResourceType)type);

    public static bool May(RequestContext context, AclOperation operation, sbyte type, string name) => (ConfigResourceType)type switch
    {
        ConfigResourceType.Topic => context.MayTopic(operation, name),
        ConfigResourceType.Group => context.MayGroup(operation, name),
        _ => context.MayCluster(operation),
    };

    public static ErrorCode RefusalOf(sbyte type) => (ConfigResourceType)type switch
    {
        ConfigResourceType.Topic => ErrorCode.TopicAuthorizationFailed,
        ConfigResourceType.Group => ErrorCode.GroupAuthorizationFailed,
        _ => ErrorCode.ClusterAuthorizationFailed,
    };

    private static bool ChangesRights(string property) => TopicRules.IsProperty(property) || AclGroupProperties.IsList(property);

    public sealed record Refusal(sbyte Type, string Name, ErrorCode Code, string? Text);
}
