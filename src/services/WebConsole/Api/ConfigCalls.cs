using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Properties of topics and brokers, and subscriptions to the metrics of clients, which are properties, too (KIP-714).</summary>
internal static class ConfigCalls
{
    public static async Task<JsonObject> DescribeAsync(ConsoleCall call)
    {
        (ConfigResourceType type, string name, int? broker) = ResourceOf(call.Given);
        DescribeConfigsRequest request = ConfigRequests.Describe(type, [name]);
        request.IncludeSynonyms = request.IncludeDocumentation = true;
        var response = await call.Link.SendCheckedAsync(request, broker).WithoutHostPool();
        ListPage<DescribeConfigsResponse.DescribeConfigsResourceResult> page = new(
            call.Given, name.Length == 0 ? ListDefaults(call.Node) : response.Results[0].Configs, static config => config.Name,
            isPinned: static config => config.ConfigSource != (sbyte)ConfigSource.Default);
        return page.ToJson(static config => new JsonObject
        {
            ["name"] = config.Name,
            ["value"] = config.Value,
            ["source"] = ((ConfigSource)config.ConfigSource).ToString(),
            ["otherwise"] = config.Synonyms.Where(weaker => weaker.Source != config.ConfigSource)
                .Select(weaker => weaker.Name == config.Name ? weaker.Value : $"{weaker.Name}={weaker.Value}").FirstOrDefault(),
            ["isReadOnly"] = config.ReadOnly,
            ["isSensitive"] = config.IsSensitive,
            ["text"] = config.Documentation,
        });
    }

    /// <summary>A property without a value goes back to its default. With isNew, replacing a subscription needs confirm.</summary>
    public static async Task<JsonObject> SetAsync(ConsoleCall call)
    {
        (ConfigResourceType type, string name, int? broker) = ResourceOf(call.Given);
        if (type == ConfigResourceType.ClientMetrics && call.Given.Flag("isNew") && !call.Given.Flag("confirm"))
        {
            var present = await call.Link.SendCheckedAsync(ConfigRequests.Describe(type, [name])).WithoutHostPool();
            if (present.Results[0].Configs.Any(static config => config.ConfigSource != (sbyte)ConfigSource.Default))
            {
                throw RefusedCallException.Unconfirmed($"The subscription {name} exists, and would be replaced.");
            }
        }

        var configs = call.Given.Items("configs").Select(static config => (config.Text("name"), config.TextOrNull("value")));
        await call.Link.SendCheckedAsync(ConfigRequests.Alter(type, name, configs), broker).WithoutHostPool();
        return [];
    }

    public static async Task<JsonObject> ListSubscriptionsAsync(ConsoleCall call)
    {
        var response = await call.Link.SendAsync(
            new ListConfigResourcesRequest { ResourceTypes = [(sbyte)ConfigResourceType.ClientMetrics] }).WithoutHostPool();
        RefusedCallException.ThrowIfError(response.ErrorCode);
        ListPage<string> page =
            new(call.Given, response.ConfigResources.Select(static resource => resource.ResourceName), static name => name);
        var values = await FindValuesAsync(call.Link, ConfigResourceType.ClientMetrics, page.Rows, keys: null).WithoutHostPool();
        return page.ToJson(name => new JsonObject { ["name"] = name, ["configs"] = values.GetValueOrDefault(name) });
    }

    /// <summary>Properties of several resources, by their names.</summary>
    public static async Task<Dictionary<string, JsonObject>> FindValuesAsync(
        ClusterLink link, ConfigResourceType type, IEnumerable<string> names, string[]? keys)
    {
        var response = await link.SendAsync(ConfigRequests.Describe(type, names, keys)).WithoutHostPool();
        return response.Results.Where(static result => result.ErrorCode == ErrorCode.None).ToDictionary(
            static result => result.ResourceName,
            static result => new JsonObject(
                result.Configs.Select(static config => KeyValuePair.Create(config.Name, (JsonNode?)config.Value))));
    }

    /// <summary>What a call names, and the broker to ask: only that one knows its static configuration.</summary>
    public static (ConfigResourceType Type, string Name, int? Broker) ResourceOf(Arguments given)
    {
        if (given.TextOrNull("type") == "DefaultBroker") return (ConfigResourceType.Broker, "", null);
        ConfigResourceType type = given.Choice<ConfigResourceType>("type");
        return (type, given.Text("name"), type == ConfigResourceType.Broker ? given.Number<int>("name") : null);
    }

    // For the defaults of the cluster, Kafka's response has only those that are set. It has still authorized the user.
    private static DescribeConfigsResponse.DescribeConfigsResourceResult[] ListDefaults(IConsoleNode node) =>
        node.Config.Resolver.DescribeClusterWide(node.Image.ConfigsOf(ConfigResource.AllBrokers)).ToArray(static config =>
            new DescribeConfigsResponse.DescribeConfigsResourceResult
            {
                Name = config.Name,
                Value = config.Value,
                ConfigSource = (sbyte)config.Source,
                IsSensitive = config.IsSensitive,
                Documentation = config.Documentation,
                Synonyms = config.Synonyms.ToArray(static synonym => new DescribeConfigsResponse.DescribeConfigsSynonym
                {
                    Name = synonym.Name,
                    Value = synonym.Value,
                    Source = (sbyte)synonym.Source,
                }),
            });
}
