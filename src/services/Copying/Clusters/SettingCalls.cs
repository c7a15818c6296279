using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Copying.Clusters;

/// <summary>The requests for properties, ACLs, quotas and users.</summary>
internal sealed class SettingCalls(ClusterAccess cluster) : ISettingCalls
{
    private const int ResourcesPerRequest = 200;
    private const int AclsPerRequest = 1_000;
    private const short ListsGroupsVersion = 1;

    public Dictionary<string, DescribedProperties> Describe(
        ConfigResourceType type, IEnumerable<string> names, Func<string, string, bool>? alsoDefault = null)
    {
        Dictionary<string, DescribedProperties> found = [];
        foreach (string[] some in names.Chunk(type == ConfigResourceType.Broker ? 1 : ResourcesPerRequest))
        {
            DescribeConfigsRequest request = ConfigRequests.Describe(type, some);
            DescribeConfigsResponse response = type == ConfigResourceType.Broker && int.TryParse(some[0], out int broker)
                ? cluster.Admin.CallBroker("describeConfigs", broker, request)
                : cluster.Admin.Call("describeConfigs", request);
            foreach (string name in some) found[name] = new([], $"At {cluster.Name}: the properties of {name} were not returned.");
            foreach (DescribeConfigsResponse.DescribeConfigsResult result in response.Results)
            {
                Dictionary<string, string> properties = [];
                List<string> inherited = [];
                foreach (DescribeConfigsResponse.DescribeConfigsResourceResult config in result.Configs)
                {
                    bool isOwn = (ConfigSource)config.ConfigSource == OwnSource(type, result.ResourceName);
                    string value = config.Value ?? "";
                    if (!isOwn && alsoDefault?.Invoke(config.Name, value) != true) continue;
                    properties[config.Name] = value;
                    if (!isOwn) inherited.Add(config.Name);
                }

                string? problem = result.ErrorCode == ErrorCode.None ? null
                    : cluster.Explain(result.ErrorCode, result.ErrorMessage, $"DESCRIBE_CONFIGS on {Called(type, result.ResourceName)}");
                found[result.ResourceName] = new(properties, problem) { Inherited = inherited };
            }
        }

        return found;
    }

    public void Alter(ConfigResourceType type, string name, Dictionary<string, string?> changes)
    {
        var request = ConfigRequests.Alter(type, name, changes.Select(static change => (change.Key, change.Value)));
        cluster.Needing(
            $"ALTER_CONFIGS on {Called(type, name)}", () => cluster.Admin.Call("incrementalAlterConfigs", request, ResponseErrors.First));
    }

    public Acl[]? ReadAcls()
    {
        DescribeAclsResponse response = cluster.Admin.Call("describeAcls", AclRequests.Describe(AclFilter.Any));
        if (response.ErrorCode == ErrorCode.SecurityDisabled) return null;
        Check((response.ErrorCode, response.ErrorMessage), "DESCRIBE on the cluster");
        return [.. AclRequests.Read(response)];
    }

    public Quota[] ReadQuotas()
    {
        if (!cluster.Serves(ApiKey.DescribeClientQuotas)) return [];
        var response = cluster.Admin.Call("describeClientQuotas", new DescribeClientQuotasRequest());
        Check((response.ErrorCode, response.ErrorMessage), "DESCRIBE_CONFIGS on the cluster");
        return
        [
            .. from entry in response.Entries ?? []
               let entity = entry.Entity.ToArray(static part => new QuotaEntityPart(part.EntityType) { Name = part.EntityName })
               from value in entry.Values
               select new Quota(entity, value.Key, value.Value),
        ];
    }

    public string[] ReadScramUsers()
    {
        if (!cluster.Serves(ApiKey.DescribeUserScramCredentials)) return [];
        var response = cluster.Admin.Call("describeUserScramCredentials", new DescribeUserScramCredentialsRequest { Users = null });
        Check((response.ErrorCode, response.ErrorMessage), "DESCRIBE on the cluster");
        return [.. response.Results.Select(static result => result.User).Order(StringComparer.Ordinal)];
    }

    /// <summary>Kafka 4.1 is the first that lists the groups with properties. Share groups need theirs before they exist.</summary>
    public NamedProperties[] ReadGroupProperties(CopyFilter filter)
    {
        if (!cluster.Serves(ApiKey.ListConfigResources)) return [];
        if (cluster.Admin.Retry("apiVersions", () => cluster.Admin.Any().VersionOf(ApiKey.ListConfigResources)) < ListsGroupsVersion)
        {
            return [];
        }

        var response = cluster.Admin.Call(
            "listConfigResources", new ListConfigResourcesRequest { ResourceTypes = [(sbyte)ConfigResourceType.Group] });
        Check((response.ErrorCode, null), "DESCRIBE_CONFIGS on the cluster");
        return ReadProperties(
            ConfigResourceType.Group, response.ConfigResources.Select(static group => group.ResourceName).Where(filter.HasGroup));
    }

    public NamedProperties[] ReadBrokerProperties() =>
        ReadProperties(ConfigResourceType.Broker, cluster.ListBrokers().Select(static broker => $"{broker}").Prepend(""));

    public Dictionary<string, string>[] ReadBrokerConfigs()
    {
        var brokers = cluster.Admin.Describe(withFenced: true).Brokers;
        return Array.Find(brokers, static broker => broker.IsFenced) is { } down
            ? throw new CommandFailure($"Broker {down.BrokerId} is down, and may have other defaults. Start or unregister it.")
            : brokers.ToArray(broker => ReadBrokerConfigs(broker.BrokerId));
    }

    public FileProperties? ReadFileProperties() =>
        ReadConfigurations() is [var first, ..] ? Of(first.Static, first.Static.SharedNames) : null;

    public FileProperties FindDifferences(FileProperties recorded)
    {
        NodeConfiguration old = new(
        [
            .. recorded.Properties.Select(static each => new PropertySetting(each.Key, each.Value, PropertySource.File)),
            .. recorded.Secrets.Select(static name => new PropertySetting(name, null, PropertySource.File)),
        ]);
        NodeConfiguration[] brokers = ReadConfigurations() is [_, ..] told ? told : throw new CommandFailure(
            "No broker here tells its own: that needs DESCRIBE and DESCRIBE_CONFIGS on the cluster.");
        return Of(old, old.SharedNames.Where(name => brokers.Any(broker => broker.Compared(name) != old.Compared(name))));
    }

    public NamedProperties[] ReadProperties(ConfigResourceType type, IEnumerable<string> names) =>
    [
        .. from each in Describe(type, names).OrderBy(static each => each.Key, StringComparer.Ordinal)
           let properties = each.Value.Problem is { } problem ? throw new CommandFailure(problem) : each.Value.Properties
           where properties.Count > 0
           select new NamedProperties(each.Key, properties),
    ];

    public void Apply(AclStep step)
    {
        foreach (Acl[] some in step.Acls.Chunk(AclsPerRequest))
        {
            IErrorResponse response = step.IsRemoval
                ? cluster.Admin.Call("deleteAcls", AclRequests.Delete(some.Select(AclFilter.Of)))
                : cluster.Admin.Call("createAcls", AclRequests.Create(some));
            Check(ResponseErrors.First(response), "ALTER on the cluster");
        }
    }

    public void Set(Quota quota)
    {
        var request = ConfigRequests.AlterQuotas(quota.Entity.Select(static part => (part.Type, part.Name)), [(quota.Name, quota.Value)]);
        Check(ResponseErrors.First(cluster.Admin.Call("alterClientQuotas", request)), "ALTER_CONFIGS on the cluster");
    }

    private static FileProperties Of(NodeConfiguration node, IEnumerable<string> names)
    {
        ILookup<bool, string> isSecret = names.Order(StringComparer.Ordinal).ToLookup(name => node.ValueOf(name) is null);
        return new(isSecret[false].ToDictionary(static name => name, name => node.ValueOf(name)!), [.. isSecret[true]]);
    }

    private NodeConfiguration[] ReadConfigurations() => cluster.Admin.AskForProperties(cluster.ListBrokers())
        .OrderBy(static each => each.Key).ToArray(static each => NodeConfiguration.From(each.Value)!);

    private static string Called(ConfigResourceType type, string name) =>
        type == ConfigResourceType.Topic ? $"the topic {name}" : type == ConfigResourceType.Group ? $"the group {name}" : "the cluster";

    private static ConfigSource OwnSource(ConfigResourceType type, string name) => type switch
    {
        ConfigResourceType.Topic => ConfigSource.DynamicTopic,
        ConfigResourceType.Group => ConfigSource.Group,
        _ => name.Length == 0 ? ConfigSource.DynamicDefaultBroker : ConfigSource.DynamicBroker,
    };

    private Dictionary<string, string> ReadBrokerConfigs(int broker)
    {
        DescribeConfigsRequest request = ConfigRequests.Describe(ConfigResourceType.Broker, [$"{broker}"]);
        DescribeConfigsResponse response = cluster.Admin.CallBroker("describeConfigs", broker, request);
        Check(ResponseErrors.First(response), "DESCRIBE_CONFIGS on the cluster");
        return response.Results.SelectMany(static result => result.Configs)
            .Where(static config => (ConfigSource)config.ConfigSource != ConfigSource.Default)
            .ToDictionary(static config => config.Name, static config => config.Value ?? "");
    }

    private void Check((ErrorCode, string?) result, string right)
    {
        (ErrorCode error, string? message) = result;
        if (error == ErrorCode.None) return;
        throw new CommandFailure(cluster.Explain(error, message, right)) { IsDenied = ClusterAccess.IsDenied(error) };
    }
}
