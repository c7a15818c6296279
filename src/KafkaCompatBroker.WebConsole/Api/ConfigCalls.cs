using System.Text.Json.Nodes;
using KafkaCompatBroker.Coordination.Configs;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Protocol.Messages;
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
        var answer = await call.Link.AskAsync<DescribeConfigsRequest, DescribeConfigsResponse>(request, broker).ConfigureAwait(false);
        RefusedCallException.ThrowIfError(answer.Results[0].ErrorCode, answer.Results[0].ErrorMessage);
        ListPage<DescribeConfigsResponse.DescribeConfigsResourceResult> page = new(
            call.Given, answer.Results[0].Configs, static one => one.Name,
            isPinned: static one => one.ConfigSource != (sbyte)ConfigSource.Default);
        return page.ToJson(static one => new JsonObject
        {
            ["name"] = one.Name,
            ["value"] = one.Value,
            ["source"] = ((ConfigSource)one.ConfigSource).ToString(),
            ["otherwise"] = one.Synonyms.Where(weaker => weaker.Source != one.ConfigSource)
                .Select(weaker => weaker.Name == one.Name ? weaker.Value : $"{weaker.Name}={weaker.Value}").FirstOrDefault(),
            ["isReadOnly"] = one.ReadOnly,
            ["isSensitive"] = one.IsSensitive,
            ["text"] = one.Documentation,
        });
    }

    /// <summary>A property without a value goes back to its default.</summary>
    public static async Task<JsonObject> SetAsync(ConsoleCall call)
    {
        (sbyte type, string name, int? broker) = ResourceOf(call.Given);
        var configs = call.Given.Items("configs").Select(static one => new IncrementalAlterConfigsRequest.AlterableConfig
        {
            Name = one.Text("name"),
            Value = one.TextOrNull("value"),
            ConfigOperation = one.TextOrNull("value") is null ? Delete : Set,
        });
        var answer = await call.Link.AskAsync<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
            new() { Resources = [new() { ResourceType = type, ResourceName = name, Configs = [.. configs] }] }, broker)
            .ConfigureAwait(false);
        RefusedCallException.ThrowIfError(answer.Responses[0].ErrorCode, answer.Responses[0].ErrorMessage);
        return [];
    }

    public static async Task<JsonObject> ListSubscriptionsAsync(ConsoleCall call)
    {
        var answer = await call.Link.AskAsync<ListConfigResourcesRequest, ListConfigResourcesResponse>(
            new() { ResourceTypes = [(sbyte)ConfigResourceType.ClientMetrics] }).ConfigureAwait(false);
        RefusedCallException.ThrowIfError(answer.ErrorCode);
        ListPage<string> page = new(call.Given, answer.ConfigResources.Select(static one => one.ResourceName), static name => name);
        var values = await FindValuesAsync(call.Link, ConfigResourceType.ClientMetrics, page.Rows, keys: null).ConfigureAwait(false);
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
        var answer = await link.AskAsync<DescribeConfigsRequest, DescribeConfigsResponse>(new() { Resources = [.. resources] })
            .ConfigureAwait(false);
        return answer.Results.Where(static one => one.ErrorCode == ErrorCode.None).ToDictionary(
            static one => one.ResourceName,
            static one => new JsonObject(one.Configs.Select(static config => KeyValuePair.Create(config.Name, (JsonNode?)config.Value))));
    }

    // Only a broker itself knows its file.
    private static (sbyte Type, string Name, int? Broker) ResourceOf(Arguments given)
    {
        ConfigResourceType type = given.Choice<ConfigResourceType>("type");
        return ((sbyte)type, given.Text("name"), type == ConfigResourceType.Broker ? given.Number<int>("name") : null);
    }
}
