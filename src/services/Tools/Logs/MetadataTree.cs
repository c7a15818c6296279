using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.OAuth;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>A file of kafka-metadata-shell with its text, or a directory, whose entries are created on demand.</summary>
internal sealed record ShellNode(string Name, string? Text, IEnumerable<ShellNode> Entries)
{
    public IEnumerable<ShellNode> InOrder => Entries.OrderBy(static node => node.Name, StringComparer.Ordinal);
}

/// <summary>The metadata of a cluster as directories and files. Passwords and the keys of SCRAM credentials are never among them.</summary>
internal static class MetadataTree
{
    private const string Redacted = "[redacted]";

    private static readonly string[] SecurityProtocols = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];

    public static ShellNode Of(MetadataImage image, DateTimeOffset written) => Folder(
        "/",
        Folder("local", Leaf("version", Toolbox.KafkaVersion), Leaf("commitId", Toolbox.KafkaCommit)),
        Folder(
            "image",
            Leaf("provenance", $"offset {image.Offset}, epoch {image.Epoch}, time {written:yyyy-MM-ddTHH:mm:ss.FFF}Z[UTC]"),
            Folder("features", Features(image)),
            Folder(
                "cluster",
                Folder("brokers", image.Brokers.Values.Select(Broker)),
                Folder("controllers", image.Controllers.Values.Select(Controller))),
            Folder(
                "topics",
                Folder("byName", image.TopicsByName.Values.Select(static topic => Topic(topic.Name, topic))),
                Folder("byId", image.TopicsById.Values.Select(static topic => Topic($"{topic.Id}", topic)))),
            Folder("configs", image.Configs.Select(static entry => Configs(entry.Key, entry.Value))),
            Folder("clientQuotas", image.ClientQuotas.Select(static entry => Quotas(entry.Key, entry.Value))),
            Folder("producerIds", Leaf("nextProducerId", $"{image.LastProducerIds?.NextProducerId ?? -1}")),
            Folder("acls", Folder("byId", image.Acls.Values.Select(static acl => Leaf($"{acl.Id}", AclNames.Describe(acl))))),
            Folder("scram", Credentials(image, ScramHash.Sha256), Credentials(image, ScramHash.Sha512)),
            Folder("delegationToken", image.DelegationTokens.Values.Select(Token))));

    private static ShellNode Leaf(string name, string text) => new(name, text, []);

    private static ShellNode Folder(string name, params IEnumerable<ShellNode> entries) => new(name, null, entries);

    private static IEnumerable<ShellNode> Features(MetadataImage image) =>
        image.Features.Remove(FeatureNames.MetadataVersion).Select(static feature => Leaf($"finalized_{feature.Key}", $"{feature.Value}"))
            .Append(Leaf("metadataVersion", JavaText.Optional(FeatureCatalog.NameOf(image.MetadataVersion))));

    private static ShellNode Broker(BrokerImage broker) => Leaf(
        $"{broker.Id}",
        $"BrokerRegistration(id={broker.Id}, epoch={broker.Epoch}, incarnationId={broker.IncarnationId}, "
        + $"{Offers(broker.Endpoints, broker.Features)}, "
        + $"rack={JavaText.Optional(broker.Rack)}, fenced={JavaText.Of(broker.IsFenced)}, "
        + $"inControlledShutdown={JavaText.Of(broker.IsInControlledShutdown)}, "
        + $"isMigratingZkBroker={JavaText.Of(broker.IsMigratingZkBroker)}, "
        + $"directories={JavaText.List(broker.LogDirs)}, "
        + $"cordonedDirectories={(broker.CordonedLogDirs.IsDefault ? "null" : JavaText.List(broker.CordonedLogDirs))})");

    private static ShellNode Controller(ControllerImage controller) => Leaf(
        $"{controller.Id}",
        $"ControllerRegistration(id={controller.Id}, incarnationId={controller.IncarnationId}, zkMigrationReady=false, "
        + $"{Offers(controller.Endpoints, controller.Features)})");

    private static string Offers(IEnumerable<NodeEndpoint> endpoints, IEnumerable<KeyValuePair<string, FeatureRange>> features)
    {
        IEnumerable<string> listeners = endpoints.OrderBy(static endpoint => endpoint.Listener, StringComparer.Ordinal)
            .Select(static endpoint =>
            $"Endpoint(listenerName='{endpoint.Listener}', "
            + $"securityProtocol={SecurityProtocols.ElementAtOrDefault(endpoint.SecurityProtocol)}, "
            + $"host='{endpoint.Host}', port={endpoint.Port})");
        IEnumerable<string> ranges = features.Select(static feature =>
            $"{feature.Key}: {feature.Value.Lowest}{(feature.Value.Highest == feature.Value.Lowest ? "" : $"-{feature.Value.Highest}")}");
        return $"listeners={JavaText.List(listeners)}, supportedFeatures={{{string.Join(", ", ranges)}}}";
    }

    private static ShellNode Topic(string name, TopicImage topic) =>
        Folder(name, topic.Partitions.Select(Partition).Concat([Leaf("name", topic.Name), Leaf("id", $"{topic.Id}")]));

    private static ShellNode Partition(PartitionImage partition, int index) => Leaf(
        $"{index}",
        $"PartitionRegistration(replicas={JavaText.List(partition.Replicas)}, directories={JavaText.List(partition.Directories)}, "
        + $"isr={JavaText.List(partition.Isr)}, removingReplicas={JavaText.List(partition.RemovingReplicas)}, "
        + $"addingReplicas={JavaText.List(partition.AddingReplicas)}, elr={JavaText.List(partition.EligibleLeaderReplicas)}, "
        + $"lastKnownElr={JavaText.List(partition.LastKnownElr)}, leader={partition.Leader}, "
        + $"leaderRecoveryState={(partition.LeaderRecoveryState == 0 ? "RECOVERED" : "RECOVERING")}, leaderEpoch={partition.LeaderEpoch}, "
        + $"partitionEpoch={partition.PartitionEpoch})");

    /// <summary>Shows only values that are known not to be secret: a property of a listener or a plug-in may be a secret.</summary>
    private static ShellNode Configs(ConfigResource resource, IEnumerable<KeyValuePair<string, string>> values)
    {
        ConfigSchema[] schemas = resource.Type switch
        {
            ConfigResourceType.Topic => [ConfigDefinitions.Topic],
            ConfigResourceType.Group => [ConfigDefinitions.Group],
            ConfigResourceType.ClientMetrics => [ConfigDefinitions.ClientMetrics],
            _ => [ConfigDefinitions.Broker, ConfigDefinitions.BrokerQuota],
        };
        return Folder(
            JavaText.Constant($"{resource.Type}") + (resource.Name.Length == 0 ? "" : $":{resource.Name}"),
            values.Select(pair => Leaf(pair.Key, IsOpen(pair.Key) ? pair.Value : Redacted)));

        bool IsOpen(string name) => schemas.Any(schema => schema.Find(name) is { IsSensitive: false });
    }

    private static ShellNode Quotas(QuotaEntity entity, IEnumerable<KeyValuePair<string, double>> values) => Folder(
        string.Join('_', entity.Parts.Select(static part => $"{(part.Type == "client-id" ? "clientId" : part.Type)}({part.Name})")),
        values.Select(static quota => Leaf(quota.Key, JavaNumber.Text(quota.Value))));

    private static ShellNode Credentials(MetadataImage image, ScramHash hash) => Folder(
        hash.Mechanism,
        image.ScramCredentials.Values.Where(credential => credential.Mechanism == hash.Number).Select(static credential => Leaf(
            credential.Name,
                $"ScramCredentialData(salt={Redacted}, storedKey={Redacted}, serverKey={Redacted}, iterations={credential.Iterations})")));

    private static ShellNode Token(DelegationTokenRecord token) => Leaf(
        token.TokenId,
        $"DelegationTokenData(tokenId={token.TokenId}, owner={token.Owner}, tokenRequester={token.Requester}, "
        + $"renewers={JavaText.List(token.Renewers)}, issueTimestamp={token.IssueTimestamp}, maxTimestamp={token.MaxTimestamp}, "
        + $"expiryTimestamp={token.ExpirationTimestamp})");
}
