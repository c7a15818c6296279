using KafkaCompatBroker.Coordination.Configs;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Coordination.Quotas;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.OAuth;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>A file of kafka-metadata-shell with its text, or a directory, whose entries are made when they are asked for.</summary>
internal sealed record ShellNode(string Name, string? Text, IEnumerable<ShellNode> Entries)
{
    public IEnumerable<ShellNode> InOrder => Entries.OrderBy(static one => one.Name, StringComparer.Ordinal);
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
            Folder("configs", image.Configs.Select(static one => Configs(one.Key, one.Value))),
            Folder("clientQuotas", image.ClientQuotas.Select(static one => Quotas(one.Key, one.Value))),
            Folder("producerIds", Leaf("nextProducerId", $"{image.LastProducerIds?.NextProducerId ?? -1}")),
            Folder("acls", Folder("byId", image.Acls.Values.Select(static acl => Leaf($"{acl.Id}", AclNames.Describe(acl))))),
            Folder("scram", Credentials(image, ScramHash.Sha256), Credentials(image, ScramHash.Sha512)),
            Folder("delegationToken", image.DelegationTokens.Values.Select(Token))));

    private static ShellNode Leaf(string name, string text) => new(name, text, []);

    private static ShellNode Folder(string name, params IEnumerable<ShellNode> entries) => new(name, null, entries);

    private static IEnumerable<ShellNode> Features(MetadataImage image) =>
        image.Features.Remove(FeatureNames.MetadataVersion).Select(static one => Leaf($"finalized_{one.Key}", $"{one.Value}"))
            .Append(Leaf("metadataVersion", JavaText.Optional(FeatureCatalog.NameOf(image.MetadataVersion))));

    private static ShellNode Broker(BrokerImage one) => Leaf(
        $"{one.Id}",
        $"BrokerRegistration(id={one.Id}, epoch={one.Epoch}, incarnationId={one.IncarnationId}, {Offers(one.Endpoints, one.Features)}, "
        + $"rack={JavaText.Optional(one.Rack)}, fenced={JavaText.Of(one.IsFenced)}, "
        + $"inControlledShutdown={JavaText.Of(one.IsInControlledShutdown)}, isMigratingZkBroker={JavaText.Of(one.IsMigratingZkBroker)}, "
        + $"directories={JavaText.List(one.LogDirs)}, "
        + $"cordonedDirectories={(one.CordonedLogDirs.IsDefault ? "null" : JavaText.List(one.CordonedLogDirs))})");

    private static ShellNode Controller(ControllerImage one) => Leaf(
        $"{one.Id}",
        $"ControllerRegistration(id={one.Id}, incarnationId={one.IncarnationId}, zkMigrationReady=false, "
        + $"{Offers(one.Endpoints, one.Features)})");

    private static string Offers(IEnumerable<NodeEndpoint> endpoints, IEnumerable<KeyValuePair<string, FeatureRange>> features)
    {
        IEnumerable<string> listeners = endpoints.OrderBy(static one => one.Listener, StringComparer.Ordinal).Select(static one =>
            $"Endpoint(listenerName='{one.Listener}', securityProtocol={SecurityProtocols.ElementAtOrDefault(one.SecurityProtocol)}, "
            + $"host='{one.Host}', port={one.Port})");
        IEnumerable<string> ranges = features.Select(static one =>
            $"{one.Key}: {one.Value.Lowest}{(one.Value.Highest == one.Value.Lowest ? "" : $"-{one.Value.Highest}")}");
        return $"listeners={JavaText.List(listeners)}, supportedFeatures={{{string.Join(", ", ranges)}}}";
    }

    private static ShellNode Topic(string name, TopicImage topic) =>
        Folder(name, topic.Partitions.Select(Partition).Concat([Leaf("name", topic.Name), Leaf("id", $"{topic.Id}")]));

    private static ShellNode Partition(PartitionImage one, int index) => Leaf(
        $"{index}",
        $"PartitionRegistration(replicas={JavaText.List(one.Replicas)}, directories={JavaText.List(one.Directories)}, "
        + $"isr={JavaText.List(one.Isr)}, removingReplicas={JavaText.List(one.RemovingReplicas)}, "
        + $"addingReplicas={JavaText.List(one.AddingReplicas)}, elr={JavaText.List(one.EligibleLeaderReplicas)}, "
        + $"lastKnownElr={JavaText.List(one.LastKnownElr)}, leader={one.Leader}, "
        + $"leaderRecoveryState={(one.LeaderRecoveryState == 0 ? "RECOVERED" : "RECOVERING")}, leaderEpoch={one.LeaderEpoch}, "
        + $"partitionEpoch={one.PartitionEpoch})");

    /// <summary>Only what is known to be no secret is shown: a property of a listener or a plug-in may be one.</summary>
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
            values.Select(one => Leaf(one.Key, IsOpen(one.Key) ? one.Value : Redacted)));

        bool IsOpen(string name) => schemas.Any(schema => schema.Find(name) is { IsSensitive: false });
    }

    private static ShellNode Quotas(QuotaEntity entity, IEnumerable<KeyValuePair<string, double>> values) => Folder(
        string.Join('_', entity.Parts.Select(static part => $"{(part.Type == "client-id" ? "clientId" : part.Type)}({part.Name})")),
        values.Select(static one => Leaf(one.Key, JavaNumber.Text(one.Value))));

    private static ShellNode Credentials(MetadataImage image, ScramHash hash) => Folder(
        hash.Mechanism,
        image.ScramCredentials.Values.Where(one => one.Mechanism == hash.Number).Select(static one => Leaf(
            one.Name, $"ScramCredentialData(salt={Redacted}, storedKey={Redacted}, serverKey={Redacted}, iterations={one.Iterations})")));

    private static ShellNode Token(DelegationTokenRecord one) => Leaf(
        one.TokenId,
        $"DelegationTokenData(tokenId={one.TokenId}, owner={one.Owner}, tokenRequester={one.Requester}, "
        + $"renewers={JavaText.List(one.Renewers)}, issueTimestamp={one.IssueTimestamp}, maxTimestamp={one.MaxTimestamp}, "
        + $"expiryTimestamp={one.ExpirationTimestamp})");
}
