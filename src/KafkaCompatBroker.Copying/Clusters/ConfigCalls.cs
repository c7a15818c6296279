using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Copying.Clusters;

/// <summary>Reads and changes the properties of topics, groups and brokers.</summary>
internal static class ConfigCalls
{
    private const int ResourcesPerRequest = 200;

    public static Dictionary<string, DescribedProperties> Describe(
        ClusterAccess cluster, ConfigResourceType type, IEnumerable<string> names, Func<string, string, bool>? alsoDefault = null)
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
                foreach (DescribeConfigsResponse.DescribeConfigsResourceResult config in result.Configs)
                {
                    bool isOwn = (ConfigSource)config.ConfigSource == OwnSource(type, result.ResourceName);
                    string value = config.Value ?? "";
                    if (isOwn || alsoDefault?.Invoke(config.Name, value) == true) properties[config.Name] = value;
                }

                found[result.ResourceName] = new(properties, result.ErrorCode == ErrorCode.None ? null
                    : cluster.Explain(result.ErrorCode, result.ErrorMessage, $"DESCRIBE_CONFIGS on {Called(type, result.ResourceName)}"));
            }
        }

        return found;
    }

    public static void Alter(ClusterAccess cluster, ConfigResourceType type, string name, Dictionary<string, string?> changes)
    {
        var request = ConfigRequests.Alter(type, name, changes.Select(static change => (change.Key, change.Value)));
        cluster.Needing(
            $"ALTER_CONFIGS on {Called(type, name)}", () => cluster.Admin.Call("incrementalAlterConfigs", request, ResponseErrors.First));
    }

    private static string Called(ConfigResourceType type, string name) =>
        type == ConfigResourceType.Topic ? $"the topic {name}" : type == ConfigResourceType.Group ? $"the group {name}" : "the cluster";

    private static ConfigSource OwnSource(ConfigResourceType type, string name) => type switch
    {
        ConfigResourceType.Topic => ConfigSource.DynamicTopic,
        ConfigResourceType.Group => ConfigSource.Group,
        _ => name.Length == 0 ? ConfigSource.DynamicDefaultBroker : ConfigSource.DynamicBroker,
    };
}
