using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// The notes that make the balancer respect replicas that an operator has placed. They are written together with the placement. A cluster
/// that does not use the balancer gets none.
/// </summary>
internal static class ManualPlacement
{
    /// <summary>The note that pins a topic, if one is needed.</summary>
    public static IEnumerable<IMessage> Pin(ControllerContext context, Uuid topicId)
    {
        string name = BalanceNotes.Of(BalanceNotes.Pin, topicId);
        return IsBalancing(context) && !OwnNotes.Of(context.Image).ContainsKey(name) ? [OwnNotes.Record(name, "true")] : [];
    }

    /// <summary>The notes for the partitions of a request that were changed or cancelled without an error.</summary>
    public static IEnumerable<IMessage> After(
        ControllerContext context, AlterPartitionReassignmentsRequest request, AlterPartitionReassignmentsResponse response)
    {
        var notes = OwnNotes.Of(context.Image);
        bool isAnyAccepted = false;
        foreach (var (requested, results) in request.Topics.Zip(response.Responses))
        {
            var accepted = requested.Partitions.Where((_, index) => results.Partitions[index].ErrorCode == ErrorCode.None).ToArray();
            if (accepted.Length == 0 || context.Image.Topic(requested.Name) is not { } topic) continue;
            isAnyAccepted = true;
            foreach (IMessage pin in Pin(context, topic.Id)) yield return pin;
            string factor = BalanceNotes.Of(BalanceNotes.Factor, topic.Id);
            if (notes.TryGetValue(factor, out string? wished)
                && accepted.Any(named => named.Replicas is { } ids && $"{ids.Length}" != wished))
            {
                yield return OwnNotes.Record(factor, null);
            }

            foreach (int index in accepted.Select(static named => named.PartitionIndex)
                .Where(index => notes.ContainsKey(BalanceNotes.Of(BalanceNotes.Move, topic.Id, index))))
            {
                yield return OwnNotes.Record(BalanceNotes.Of(BalanceNotes.Taken, topic.Id, index), "true");
            }
        }

        bool hasOwnMoves = notes.Keys.Any(static name => name.StartsWith(BalanceNotes.Move, StringComparison.Ordinal));
        if (isAnyAccepted && (hasOwnMoves || IsBalancing(context)))
        {
            yield return OwnNotes.Record(BalanceNotes.Reassigned, $"{context.Image.Offset}");
        }
    }

    private static bool IsBalancing(ControllerContext context) => OwnNotes.Of(context.Image).ContainsKey(BalanceNotes.Once)
        || OwnSettings.ValueOf(BalanceDefinitions.Mode, context.Resolver, context.Dynamic.OfCluster) is not "manual";
}
