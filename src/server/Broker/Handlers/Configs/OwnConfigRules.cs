using System.Collections.Immutable;
using System.Globalization;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Configs;

/// <summary>
/// Validation of dynamic properties that only the broker itself can do: whether it could run with them and its static configuration.
/// </summary>
internal static class OwnConfigRules
{
    /// <summary>Returns null if the change is valid, or will be rejected by the controller anyway.</summary>
    public static async ValueTask<string?> FindProblemAsync(
        ClusterView cluster, IncrementalAlterConfigsRequest.AlterConfigsResource resource, RequestContext context)
    {
        if (resource.ResourceType != (sbyte)ConfigResourceType.Broker) return null;
        ListenerIdentity requestListener = context.Listener;
        if (resource.ResourceName.Length > 0 && resource.ResourceName != cluster.NodeId.ToString(CultureInfo.InvariantCulture))
        {
            // The broker that forwarded a request has validated it.
            return context.IsForwarded || requestListener.ControllerSecurity is not { } security
                ? null : await RemoteSecurityCheck.FindProblemAsync(cluster, resource, security).WithoutHostPool();
        }

        if (FindProblem(cluster, resource, out IEnumerable<ListenerConfig> opened, out DynamicBrokerConfigs? good) is { } problem)
        {
            return problem;
        }

        foreach (ListenerConfig listener in opened)
        {
            ListenerOptions options = new() { Name = listener.Name, Host = listener.Host, Port = listener.Port };
            if (await Workers.Run(() => NetworkServer.FindBindProblem(options)).WithoutHostPool() is { } reason)
            {
                return $"listeners: {listener.Name} cannot be bound to {listener.Host}:{listener.Port}: {reason}";
            }
        }

        if (good is null || requestListener.FindProtectionProblem is not { } findProblem) return null;
        DynamicBrokerConfigs before = cluster.Image.DynamicConfigsOf(cluster.NodeId);
        return await Workers.Run(() => FindNewSecurityProblem(findProblem, before, good, resource.Configs)).WithoutHostPool();
    }

    /// <summary>
    /// A controller does not know a broker's directories, so a request sent directly to it may only uncordon them, for example for a broker
    /// that is down.
    /// </summary>
    public static bool AddsCordons(ClusterView cluster, IncrementalAlterConfigsRequest.AlterConfigsResource resource)
    {
        const string Cordons = "cordoned.log.dirs";
        if (resource.ResourceType != (sbyte)ConfigResourceType.Broker) return false;
        string? now = cluster.Image.ConfigsOf(new(ConfigResourceType.Broker, resource.ResourceName)).GetValueOrDefault(Cordons);
        return resource.Configs.Any(change => change.Name == Cordons && change.Operation() is ConfigOperation.Set or ConfigOperation.Append
            && ConfigText.SplitList(change.Value ?? "").Except(ConfigText.SplitList(now ?? "")).Any());
    }

    // Stores that have gone missing must not block other changes, nor their own deletion one by one.
    private static string? FindNewSecurityProblem(
        Func<DynamicBrokerConfigs, IReadOnlyList<string>, string?> findProblem, DynamicBrokerConfigs before, DynamicBrokerConfigs after,
        IncrementalAlterConfigsRequest.AlterableConfig[] changes)
    {
        string[] names = changes.ToArray(static change => change.Name);
        if (findProblem(after, names) is not { } problem) return null;
        bool setsSecurity =
            changes.Any(static change => change.Operation() != ConfigOperation.Delete && StaticSecurity.IsValidatedByItsNode(change.Name));
        return !setsSecurity && findProblem(before, names) is not null ? null : problem;
    }

    private static string? FindProblem(
        ClusterView cluster, IncrementalAlterConfigsRequest.AlterConfigsResource resource, out IEnumerable<ListenerConfig> opened,
        out DynamicBrokerConfigs? good)
    {
        opened = [];
        good = null;
        bool isOneBroker = resource.ResourceName.Length > 0;
        DynamicBrokerConfigs before = cluster.Image.DynamicConfigsOf(cluster.NodeId);
        var stored = (isOneBroker ? before.OfBroker : before.OfCluster).ToImmutableSortedDictionary(StringComparer.Ordinal);
        var changed = ConfigOperations.Apply(stored, resource.Configs, name => cluster.Configs.BrokerValue(name, before));
        ConfigChange change = new(new(ConfigResourceType.Broker, resource.ResourceName), stored, changed);
        Dictionary<string, string> judged = StoredValues.ToJudge(change.Resource, stored, changed);
        if (BrokerConfigRules.CheckDynamic(judged, isOneBroker, current: null) is not null) return null;
        if (BrokerConfigRules.CheckDynamic(judged, isOneBroker, cluster.Configs.BrokerValues(before.AtLevel(isOneBroker))) is { } leap)
        {
            return leap.Message;
        }

        DynamicBrokerConfigs after = change.Replace(before, changed);
        if (change.NewConflict(Read(cluster, before, out _), Read(cluster, after, out _)) is { } conflict) return conflict;

        // The listeners are judged by themselves, because a stored conflict elsewhere hides their problems.
        string? ofListeners = change.NewConflict(
            Read(cluster, BrokerConfig.OnlyListeners(before), out BrokerConfig? now),
            Read(cluster, BrokerConfig.OnlyListeners(after), out BrokerConfig? then));
        good = after;
        if (now is null || then is null) return ofListeners;

        // A port that another listener uses now may be free by the time it is needed.
        opened = then.Listeners.Where(listener => !now.Listeners.Any(other => other.Port == listener.Port));
        return FindChangedProtocol(now, then);
    }

    private static string? Read(ClusterView cluster, DynamicBrokerConfigs dynamic, out BrokerConfig? config)
    {
        try
        {
            config = BrokerConfig.From(BrokerConfig.Merge(cluster.Configs.StaticConfigs, dynamic));
            return null;
        }
        catch (BrokerConfigException problem)
        {
            config = null;
            return problem.Message;
        }
    }

    private static string? FindChangedProtocol(BrokerConfig now, BrokerConfig then) =>
        now.Listeners.FirstOrDefault(listener =>
            then.Listeners.Any(other => other.Name == listener.Name && other.SecurityProtocol != listener.SecurityProtocol)) is { } changed
            ? $"Security protocol cannot be updated for existing listener {changed.Name}" : null;
}
