using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Diagnosis;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Node.Doctor;

/// <summary>Gathers what only this node knows. It reads files, so it must not run on a network thread.</summary>
internal static class LocalFacts
{
    public static NodeFacts Gather(NodeContext node, ClusterView cluster, PartitionHost? host, UnusableValues unusable)
    {
        MetadataImage image = cluster.Image;
        DynamicBrokerConfigs dynamic = image.DynamicConfigsOf(cluster.NodeId);
        ExpiringCertificate[] certificates = [.. node.Protection.FindExpiring()];
        return new(cluster.NodeId)
        {
            Directories = node.Directories.ToArray(Describe),
            Listeners = ListenersOf(node.Config, dynamic).ToArray(listener => new ListenerFacts(
                $"{listener.Name}://{listener.Host}:{listener.Port}", listener.IsLoopback, listener.IsController,
                node.Protection.RequiresAuthentication(listener))),
            OpenHttpPorts = [.. node.Observation.OpenPorts],
            ExpiredCertificates = certificates.Where(static found => found.HasExpired).ToArray(static found => found.Text),
            ExpiringCertificates = certificates.Where(static found => !found.HasExpired).ToArray(static found => found.Text),
            Rotation = [.. node.Protection.DescribeTrust().Where(static trust => trust.IsInRotation).Select(Describe).Distinct()],
            Damage =
            [
                .. node.Observation.FindDamage()
                    .Select(static range => new DamageFacts(range.Partition, range.FirstOffset, range.LastOffset, range.IsLost)),
                .. (host?.LostOffsets ?? []).Where(range => image.Topic(range.Partition.Topic) is not null)
                    .Select(static range => new DamageFacts(range.Partition, range.FirstOffset, range.LastOffset, IsLost: true)),
            ],
            FailingWork = node.Services.Supervisor.Failing!.Describe(),
            UnusableValues = unusable.Find(),
            HeldTombstones = [.. TombstoneHolds.FindHeld(host)],
            FutureTimestamps = FindFutureSegments(host).Distinct()
                .ToArray(static found => (found.Partition, found.Segment.TimestampMs, found.Segment.NextOffset)),
            MissedTombstones = host?.CatchUps.FindReported().ToArray(static replica => (replica.Name, replica.Log.DirectoryPath)) ?? [],
            Strays = node.Directories.SelectMany(static directory => directory.Kept.Strays).Where(static log => log.DeadlineMs is null)
                .ToArray(static log => new StrayFacts(log.Path, log.Bytes)),

            // A broker that is down has a finding of its own.
            PeerFaults = node.Observation.Peers.FindCurrent()
                .Where(fault => image.Brokers.GetValueOrDefault(fault.NodeId)?.IsFenced != true)
                .ToArray(static fault => fault.Text),
            SingleDefaults = SingleDefaults.Find(image.Brokers.Count, ValueOf, image.TopicsByName.ContainsKey).ToArray(WithCause),
            VolatileDirectories = [.. VolatileDirectories.Find(node.Directories)],
            IgnoresAcls = !image.Acls.IsEmpty && string.IsNullOrWhiteSpace(node.Config.Values.Get(SecurityDefinitions.AuthorizerClassName)),
        };

        string? ValueOf(string property) => property == DefaultReplication.Property
            ? $"{DefaultReplication.SetIn(cluster.Configs) ?? DefaultReplication.Expected(image, cluster.ActiveControllerId)}"
            : cluster.Configs.BrokerValue(property, dynamic);

        string WithCause(string property) => property == DefaultReplication.Property && DefaultReplication.SetIn(cluster.Configs) is null
            && DefaultReplication.NodeThatSetsOne(image, cluster.ActiveControllerId) is { } id
                ? $"{property} (set on node {id})" : property;
    }

    private static IEnumerable<(TopicPartition Partition, FutureSegment Segment)> FindFutureSegments(PartitionHost? host) =>
        (from partition in host?.Partitions ?? []
         let segment = partition.Log.FutureSegment
         where segment is not null
         select (partition.Name, segment)).Concat(host?.Tier?.FindFutureSegments() ?? []);

    private static IReadOnlyList<ListenerConfig> ListenersOf(BrokerConfig config, DynamicBrokerConfigs dynamic)
    {
        try
        {
            return config.ListenersWith(dynamic);
        }
        catch (BrokerConfigException)
        {
            // The conflict is a finding of its own.
            return config.Listeners;
        }
    }

    private static string Describe(ListenerTrust trust) => $"it trusts {trust.Trusted.Length} CAs" + (trust.Issuer is not { } issuer ? ""
        : $", and presents {(trust.Trusted.Any(other => other.NotBefore > issuer.NotBefore) ? "an older one" : "the newest")}");

    private static DirectoryFacts Describe(LogDirectory directory)
    {
        if (directory.IsOffline || directory.Disk.IsStalled) return new(directory.Path, -1, -1) { HasFailed = true };
        var space = directory.Reserve.Space();
        return new(directory.Path, space?.TotalBytes ?? -1, space?.FreeBytes ?? -1)
        {
            RefusesRecords = directory.Reserve.IsReached,
            TimeLeft = directory.Reserve.TimeLeft,
        };
    }
}
