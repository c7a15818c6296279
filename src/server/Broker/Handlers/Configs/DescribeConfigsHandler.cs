using System.Globalization;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.DescribeConfigsResponse;

namespace KafkaCompatBroker.Broker.Handlers.Configs;

/// <summary>
/// DescribeConfigs (32): properties of topics, brokers, the cluster-wide default (empty name), groups, client metrics subscriptions and
/// loggers, each with its source. A request without keys returns all. v1+: synonyms on request (KIP-226); v3+: types, and documentation on
/// request (KIP-569). Sensitive values are never returned. Groups and subscriptions that do not exist return their defaults.
/// </summary>
public sealed class DescribeConfigsHandler(ClusterView cluster, LoggerConfigs loggers)
    : IRequestHandler<DescribeConfigsRequest, DescribeConfigsResponse>
{
    private const string MalformedText =
        "This most likely occurs because of a request being malformed by the client library or the message was sent to an incompatible "
        + "broker. See the broker logs for more details.";

    public AuthorizationResult<DescribeConfigsResponse> Authorize(RequestContext context, DescribeConfigsRequest request)
    {
        // One unknown resource type fails the whole request.
        bool hasUnknownType = request.Resources.Any(static resource => !ConfigAuthorization.IsKnown(resource.ResourceType));
        (request.Resources, DescribeConfigsRequest.DescribeConfigsResource[] refused) = Split(request.Resources, resource =>
            !hasUnknownType
                && ConfigAuthorization.May(context, AclOperation.DescribeConfigs, resource.ResourceType, resource.ResourceName));
        if (refused.Length == 0) return default;
        return new Action<DescribeConfigsResponse>(response => response.Results =
        [
            .. response.Results,
            .. from resource in refused
               let code = hasUnknownType ? ErrorCode.InvalidRequest : ConfigAuthorization.RefusalOf(resource.ResourceType)
               select new DescribeConfigsResponse.DescribeConfigsResult
               {
                   ErrorCode = code,
                   ErrorMessage = code.Text(),
                   ResourceType = resource.ResourceType,
                   ResourceName = resource.ResourceName,
               },
        ]);
    }

    public ValueTask<DescribeConfigsResponse> HandleAsync(RequestContext context, DescribeConfigsRequest request, CancellationToken token)
    {
        // Tools ask for all topics at once. Most of their properties are the same, so the response shares those objects.
        Dictionary<string, DescribeConfigsResourceResult> latest = [];
        return ValueTask.FromResult(new DescribeConfigsResponse { Results = request.Resources.ToArray(DescribeAndCharge) });

        DescribeConfigsResult DescribeAndCharge(DescribeConfigsRequest.DescribeConfigsResource resource)
        {
            DescribeConfigsResult result = Describe(request, resource);
            int parts = result.Configs.Length * IntPtr.Size / RequestCosts.PartBytes;
            foreach (ref DescribeConfigsResourceResult config in result.Configs.AsSpan())
            {
                // A broker is slow to describe, so a request that repeats it must meet its limit early.
                if (resource.ResourceType == (sbyte)ConfigResourceType.Topic
                    && latest.TryGetValue(config.Name, out DescribeConfigsResourceResult? known) && AreSame(known, config))
                {
                    config = known;
                }
                else
                {
                    latest[config.Name] = config;
                    parts += 1 + config.Synonyms.Length;
                }
            }

            context.ChargeParts(parts);
            return result;
        }
    }

    private static bool AreSame(DescribeConfigsResourceResult first, DescribeConfigsResourceResult second) =>
        (first.Value, first.ReadOnly, first.ConfigSource, first.IsSensitive, first.ConfigType, first.Documentation)
            == (second.Value, second.ReadOnly, second.ConfigSource, second.IsSensitive, second.ConfigType, second.Documentation)
        && first.Synonyms.Select(Fields).SequenceEqual(second.Synonyms.Select(Fields));

    private static (string Name, string? Value, sbyte Source) Fields(DescribeConfigsSynonym synonym) =>
        (synonym.Name, synonym.Value, synonym.Source);

    private DescribeConfigsResult Describe(DescribeConfigsRequest request, DescribeConfigsRequest.DescribeConfigsResource resource)
    {
        (ErrorCode code, string message) = Find(
            (ConfigResourceType)resource.ResourceType, resource.ResourceName, out IReadOnlyList<EffectiveConfig> configs);
        HashSet<string>? keys = resource.ConfigurationKeys is { Length: > 0 } some ? [.. some] : null;
        IEnumerable<DescribeConfigsResourceResult> shown = code == ErrorCode.None
            && resource.ResourceType == (sbyte)ConfigResourceType.BrokerLogger
            ? loggers.All.Select(Show)
            : configs.Select(config => Show(request, config));
        return new DescribeConfigsResult
        {
            ErrorCode = code,
            ErrorMessage = message,
            ResourceType = resource.ResourceType,
            ResourceName = resource.ResourceName,
            Configs = [.. shown.Where(config => keys is null || keys.Contains(config.Name))],
        };
    }

    private (ErrorCode Code, string Message) Find(ConfigResourceType type, string name, out IReadOnlyList<EffectiveConfig> configs)
    {
        configs = [];
        MetadataImage image = cluster.Image;
        DynamicBrokerConfigs dynamic = image.DynamicConfigsOf(cluster.NodeId);
        switch (type)
        {
            case ConfigResourceType.Topic:
                if (TopicName.FindProblem(name) is { } problem) return (ErrorCode.InvalidTopicException, problem);
                if (image.Topic(name) is null) return (ErrorCode.UnknownTopicOrPartition, "");
                configs = cluster.Configs.DescribeTopic(image.ConfigsOf(ConfigResource.Topic(name)), dynamic);
                return (ErrorCode.None, "");
            case ConfigResourceType.Broker when name.Length == 0:
                configs = cluster.Configs.DescribeClusterDefault(dynamic);
                return (ErrorCode.None, "");
            case ConfigResourceType.Broker:
                if (CheckNode(name, "broker id, expected {0} or empty string, but") is { } badBroker)
                {
                    return (ErrorCode.InvalidRequest, badBroker);
                }

                configs = DefaultReplication.ShowIn(cluster.Configs.DescribeBroker(dynamic), image, cluster.ActiveControllerId);
                return (ErrorCode.None, "");
            case ConfigResourceType.BrokerLogger:
                if (name.Length == 0) return (ErrorCode.InvalidRequest, "Broker id must not be empty");
                return CheckNode(name, "broker id, expected {0} but") is { } badLogger
                    ? (ErrorCode.InvalidRequest, badLogger) : (ErrorCode.None, "");
            case ConfigResourceType.ClientMetrics:
                if (name.Length == 0) return (ErrorCode.InvalidRequest, "Client metrics subscription name must not be empty");
                configs = ConfigResolver.DescribeClientMetrics(image.ConfigsOf(new ConfigResource(type, name)));
                return (ErrorCode.None, "");
            case ConfigResourceType.Group:
                if (name.Length == 0) return (ErrorCode.InvalidRequest, "Group name must not be empty");
                configs = cluster.Configs.DescribeGroup(image.ConfigsOf(new ConfigResource(type, name)), dynamic);
                return (ErrorCode.None, "");
            default:
                return (ErrorCode.InvalidRequest, MalformedText);
        }
    }

    private string? CheckNode(string name, string expectation)
    {
        if (!int.TryParse(name, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int id))
        {
            return $"Broker id must be an integer, but it is: {name}";
        }

        return id == cluster.NodeId
            ? null : $"Unexpected {string.Format(CultureInfo.InvariantCulture, expectation, cluster.NodeId)} received {name}";
    }

    private static DescribeConfigsResourceResult Show((string Name, string Level) logger) =>
        new() { Name = logger.Name, Value = logger.Level, ConfigSource = (sbyte)ConfigSource.DynamicBrokerLogger };

    private static DescribeConfigsResourceResult Show(DescribeConfigsRequest request, EffectiveConfig config) => new()
    {
        Name = config.Name,
        Value = config.Value,
        ReadOnly = config.IsReadOnly,
        ConfigSource = (sbyte)config.Source,
        IsSensitive = config.IsSensitive,
        Synonyms = request.IncludeSynonyms
            ? config.Synonyms.ToArray(static synonym =>
                new DescribeConfigsSynonym { Name = synonym.Name, Value = synonym.Value, Source = (sbyte)synonym.Source })
            : [],
        ConfigType = (sbyte)config.Type,
        Documentation = request.IncludeDocumentation ? config.Documentation : null,
    };
}
