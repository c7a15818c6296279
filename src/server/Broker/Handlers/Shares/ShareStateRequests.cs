using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>What the requests to a share coordinator have in common: a group, its topics, their partitions.</summary>
internal static class ShareStateRequests
{
    /// <summary>
    /// Handles all partitions concurrently. As in Kafka, an empty group id or a topic without partitions produces no result.
    /// </summary>
    public static Task<TTopic[]> HandleEachAsync<TAsked, TResult, TTopic>(
        string groupId, IEnumerable<(Uuid Id, TAsked[] Partitions)> topics, Func<string, Uuid, TAsked, Task<TResult>> response,
        Func<Uuid, TResult[], TTopic> gather) =>
        Task.WhenAll(topics.Where(topic => groupId.Length > 0 && topic.Partitions.Length > 0).ToArray(async topic => gather(
            topic.Id,
            await Task.WhenAll(topic.Partitions.ToArray(requested => response(groupId, topic.Id, requested))).WithoutHostPool())));
}
