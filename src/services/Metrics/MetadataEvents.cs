using System.Collections.Immutable;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Logs changes of topics, configurations, brokers and leaders. Every controller sees them, and the active one logs them. This runs on the
/// publisher's thread, so a change of very many partitions gets a few lines and one for the rest.
/// </summary>
internal sealed class MetadataEvents(Func<bool> isActive, ILogger logger)
{
    private const int ElectionsLoggedMax = 20;

    public void SubscribeTo(MetadataPublisher publisher) => publisher.Subscribe((before, after, changes) =>
    {
        if (isActive()) Tell(before, after, changes);
    });

    internal void Tell(MetadataImage before, MetadataImage after, MetadataChanges changes)
    {
        foreach (TopicImage topic in changes.DeletedTopics.Values) MetricsLog.TopicDeleted(logger, topic.Name, topic.Id);

        int elections = 0;
        foreach (Uuid id in changes.ChangedTopics)
        {
            if (after.Topic(id) is not { } topic) continue;
            if (before.Topic(id) is not { } old)
            {
                MetricsLog.TopicCreated(logger, topic.Name, id, topic.Partitions.Length, topic.Partitions[0].Replicas.Length);
            }
            else
            {
                TellPartitions(old, topic, isAlone: after.Brokers.Count == 1, ref elections);
            }
        }

        if (elections > ElectionsLoggedMax) MetricsLog.MoreLeadersElected(logger, elections - ElectionsLoggedMax);
        foreach (ConfigResource resource in changes.ChangedConfigs)
        {
            // The configuration of a topic is deleted with it.
            if (resource.Type != ConfigResourceType.Topic || after.Topic(resource.Name) is not null)
            {
                TellConfigs(resource, before.ConfigsOf(resource), after.ConfigsOf(resource));
            }
        }

        foreach (int id in changes.ChangedBrokers)
        {
            TellBroker(id, before.Brokers.GetValueOrDefault(id), after.Brokers.GetValueOrDefault(id));
        }
    }

    private void TellPartitions(TopicImage before, TopicImage after, bool isAlone, ref int elections)
    {
        if (after.Partitions.Length > before.Partitions.Length)
        {
            MetricsLog.PartitionsAdded(logger, after.Name, before.Partitions.Length, after.Partitions.Length);
        }

        for (int index = 0; index < before.Partitions.Length; index++)
        {
            PartitionImage old = before.Partitions[index];
            PartitionImage now = after.Partitions[index];
            // The loss of the only broker, or of one of its directories, is logged separately.
            if (now.Leader == old.Leader || (isAlone && now.Leader == PartitionImage.NoLeader)) continue;

            TopicPartition name = new(after.Name, index);
            string inSync = string.Join(',', now.Isr);
            if (ElectionCounts.IsUnclean(old, now))
            {
                MetricsLog.UncleanLeaderElected(logger, name, old.Leader, now.Leader, now.LeaderEpoch);
            }
            else if (now.Leader == PartitionImage.NoLeader)
            {
                MetricsLog.PartitionWithoutLeader(logger, name, old.Leader, now.LeaderEpoch, inSync);
            }
            else if (elections++ < ElectionsLoggedMax)
            {
                MetricsLog.LeaderElected(logger, name, old.Leader, now.Leader, now.LeaderEpoch, inSync);
            }
        }
    }

    private void TellConfigs(
        ConfigResource resource, ImmutableSortedDictionary<string, string> before, ImmutableSortedDictionary<string, string> after)
    {
        if (resource == OwnNotes.Resource)
        {
            TellIntents(before, after);
            return;
        }

        foreach ((string name, string value) in after)
        {
            if (before.GetValueOrDefault(name) != value)
            {
                MetricsLog.ConfigSet(logger, name, resource.Type, resource.Name, IsSecret(resource, name) ? "[hidden]" : value);
            }
        }

        foreach (string name in before.Keys.Where(name => !after.ContainsKey(name)))
        {
            MetricsLog.ConfigRemoved(logger, name, resource.Type, resource.Name);
        }
    }

    // The other notes are details of the balancer and of copies, which log what they do.
    private void TellIntents(ImmutableSortedDictionary<string, string> before, ImmutableSortedDictionary<string, string> after)
    {
        foreach (string name in before.Keys.Union(after.Keys)
            .Where(static key => key.StartsWith(BalanceNotes.Node, StringComparison.Ordinal)))
        {
            string? note = after.GetValueOrDefault(name);
            if (note == before.GetValueOrDefault(name)) continue;
            MetricsLog.IntentChanged(logger, name[BalanceNotes.Node.Length..], note?.Split(';')[0] ?? nameof(NodeIntent.None));
        }
    }

    private void TellBroker(int id, BrokerImage? before, BrokerImage? after)
    {
        if (after is null)
        {
            MetricsLog.BrokerUnregistered(logger, id);
        }
        else if (after.IsFenced != (before?.IsFenced ?? true))
        {
            MetricsLog.BrokerFencing(logger, id, after.IsFenced ? "fenced: it leads nothing and clients do not see it" : "unfenced");
        }
    }

    // An unknown property may be the password of a plug-in.
    private static bool IsSecret(ConfigResource resource, string name) =>
        resource.Type == ConfigResourceType.Broker
        && (ConfigDefinitions.Broker.Find(name) ?? OwnSettings.Find(name)) is not { IsSensitive: false };
}
