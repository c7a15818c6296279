using System.Text.Json.Nodes;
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
    private const sbyte Set = 0;
    private const sbyte Delete = 1;

    public static async Task<JsonObject> DescribeAsync(ConsoleCall call)
    {
        (sbyte type, string name, int? broker) = ResourceOf(call.Given);
        DescribeConfigsRequest request = new()
        {
            Resources = [new() { ResourceType = type, ResourceName = name, ConfigurationKeys = null }],
            IncludeSynonyms = true,
            IncludeDocumentation = true,
        };
        var response = await call.Link.SendAsync(request, broker).WithoutHostPool();
        RefusedCallException.ThrowIfError(response.Results[0].ErrorCode, response.Results[0].ErrorMessage);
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

    /// <summary>A property without a value goes back to its default.</summary>
    public static async Task<JsonObject> SetAsync(ConsoleCall call)
    {
        (sbyte type, string name, int? broker) = ResourceOf(call.Given);
        var configs = call.Given.Items("configs").Select(static config => new IncrementalAlterConfigsRequest.AlterableConfig
        {
            Name = config.Text("name"),
            Value = config.TextOrNull("value"),
            ConfigOperation = config.TextOrNull("value") is null ? Delete : Set,
        });
        var response = await call.Link.SendAsync(
            new IncrementalAlterConfigsRequest { Resources = [new() { ResourceType = type, ResourceName = name, Configs = [.. configs] }] },
            broker).WithoutHostPool();
        RefusedCallException.ThrowIfError(response.Responses[0].ErrorCode, response.Responses[0].ErrorMessage);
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
        var resources = names.Select(name => new DescribeConfigsRequest.DescribeConfigsResource
        {
            ResourceType = (sbyte)type,
            ResourceName = name,
            ConfigurationKeys = keys,
        });
        var response = await link.SendAsync(new DescribeConfigsRequest { Resources = [.. resources] }).WithoutHostPool();
        return response.Results.Where(static result => result.ErrorCode == ErrorCode.None).ToDictionary(
            static result => result.ResourceName,
            static result => new JsonObject(
                result.Configs.Select(static config => KeyValuePair.Create(config.Name, (JsonNode?)config.Value))));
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

    // Only the broker itself knows its static configuration.
    private static (sbyte Type, string Name, int? Broker) ResourceOf(Arguments given)
    {
        if (given.TextOrNull("type") == "DefaultBroker") return ((sbyte)ConfigResourceType.Broker, "", null);
        ConfigResourceType type = given.Choice<ConfigResourceType>("type");
        return ((sbyte)type, given.Text("name"), type == ConfigResourceType.Broker ? given.Number<int>("name") : null);
    }
}
