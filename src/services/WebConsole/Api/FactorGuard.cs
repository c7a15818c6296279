using System.Globalization;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Asks <see cref="ChangeRisk"/> about a change of the number of replicas, and the user if it finds a risk.</summary>
internal static class FactorGuard
{
    private const int NamedMax = 10;

    /// <param name="partition">Null for all partitions of the topics.</param>
    /// <exception cref="RefusedCallException">There would be too few replicas to write, or the user has to confirm.</exception>
    public static async Task RequireAsync(ConsoleCall call, IEnumerable<string> topics, int? partition, int factor)
    {
        // The controller refuses the others, who must not learn about the topics in this way.
        if (factor < 1 || !(await call.Link.FindAuthorizedOperationsAsync().WithoutHostPool()).Has(AclOperation.Alter)) return;
        MetadataImage image = call.Node.Image;
        List<(string Name, int Before, ChangeRisk Risk)> lowered = [];
        foreach (string topic in topics.Distinct())
        {
            string name = partition is null ? topic : $"{topic}-{partition}";
            int before = image.Topic(topic)?.Partitions.Where((_, index) => (partition ?? index) == index)
                .Max(static each => (int?)each.Replicas.Length - each.AddingReplicas.Length) ?? 0;
            int minInSync = int.Parse(
                call.Node.Config.Resolver
                    .TopicValues(image.ConfigsOf(ConfigResource.Topic(topic)), image.DynamicConfigsOf(call.Node.Config.NodeId))
                    .Printed("min.insync.replicas")!,
                CultureInfo.InvariantCulture);
            if (ChangeRisk.OfReplicationFactor(before, factor, minInSync) is not { } risk) continue;

            // The balancer has this rule too, but Kafka's request for a reassignment does not.
            if (factor < minInSync)
            {
                throw RefusedCallException.Invalid(
                    $"The replication factor of {name} cannot become {factor}: min.insync.replicas is {minInSync}; lower that first.");
            }

            lowered.Add((name, before, risk));
        }

        if (lowered is [] || call.Given.Flag("confirm")) return;
        var named = lowered.OrderBy(static each => each.Risk.Kind != RiskKind.Availability).Take(NamedMax).ToList();
        throw RefusedCallException.Unconfirmed(
            string.Join(' ', named.Select(each => $"Going from {each.Before} to {factor} replicas of {each.Name} {each.Risk.Effect}.")),
            new()
            {
                ["lowered"] = named.ToJson(each => new JsonObject
                {
                    ["name"] = each.Name,
                    ["before"] = each.Before,
                    ["after"] = factor,
                    ["stopsWrites"] = each.Risk.Kind == RiskKind.Availability,
                }),
                ["more"] = lowered.Count - named.Count,
            });
    }
}
