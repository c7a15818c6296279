using KafkaCompatBroker.Coordination.Groups;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.Node;

/// <summary>
/// The series of kafka_exporter for the whole cluster on one page, for jobs and dashboards that know one instance. This broker asks all
/// brokers as a client does, in its own name, so those of Apache Kafka answer, too.
/// </summary>
internal sealed class ClusterMetricsRoute(ConsoleNode node)
{
    private const int GroupsAtOnce = 100;

    // Lower than that of the node's own metrics, because each request makes every broker work.
    private const double ProcessorShare = 0.1;

    // One at a time, because making a response takes far more memory than the response has.
    public HttpRoute CreateRoute() =>
        new("GET", "/metrics/cluster", new RequestQueue(concurrency: 1, ProcessorShare, node.Time), RespondAsync);

    private Task<HttpResponse> RespondAsync(HttpRequest request, CancellationToken cancellation) => node.IsRunning
        ? MetricsText.RespondAsync(request, node.Config.Observation, MetricNaming.Usual, writer => WriteAsync(writer, cancellation))
        : Task.FromResult(HttpResponse.Of(503, "This broker is starting or stopping.\n"));

    private async Task WriteAsync(MetricsWriter writer, CancellationToken cancellation)
    {
        using ClusterLink link = new(node, node.InterBroker);
        Survey survey = await Survey.TakeAsync(link, node.Time.GetUtcNow().ToUnixTimeMilliseconds())
            .WaitAsync(cancellation).ConfigureAwait(false);
        BrokerListMetrics.Write(writer, node.Image, node.Config.InterBrokerListener);
        writer.Add(
            Metric.Gauge("kafka_brokers_silent", "Brokers that did not answer: their offsets and groups are missing here."),
            survey.Silent.Length);
        List<LeaderSeries> partitions =
        [
            .. from topic in survey.Topics
               where writer.Config.Topics.Admits(topic.Name!)
               from one in topic.Partitions
               let name = new TopicPartition(topic.Name!, one.PartitionIndex)
               let log = survey.Ranges.GetValueOrDefault(name)
               select new LeaderSeries(name, one.LeaderId, one.ReplicaNodes, one.IsrNodes.Length, log?.Start, log?.End),
        ];
        writer.Add(LeaderSeries.Rows, partitions);
        foreach ((string topic, int count) in partitions.CountBy(static one => one.Name.Topic))
            writer.Add(LeaderSeries.Partitions, count, ("topic", topic));

        List<GroupProgress> groups = [];
        IEnumerable<GroupFacts> wanted = survey.Groups.Values.Where(one => writer.Config.Groups.Admits(one.Name));
        foreach (IEnumerable<GroupFacts> same in wanted.GroupBy(static one => (one.Coordinator, one.State)))
        {
            await AddAsync(link, same, groups).WaitAsync(cancellation).ConfigureAwait(false);
        }

        LagSeries.Write(
            writer, groups,
            partitions.ToDictionary(static one => one.Name, one => one.End is { } end ? new PartitionEnd(end, null, survey.AtMs) : null),
            tellsAges: false);
        writer.AddFolded();
    }

    private static async Task AddAsync(ClusterLink link, IEnumerable<GroupFacts> coordinated, List<GroupProgress> groups)
    {
        foreach (GroupFacts[] some in coordinated.Chunk(GroupsAtOnce))
        {
            GroupProgress?[] answers = await Task.WhenAll(some.Select(one => AskAsync(link, one))).ConfigureAwait(false);

            // A coordinator that has fallen silent is not waited for again and again.
            if (answers.All(static one => one is null)) return;
            groups.AddRange(answers.OfType<GroupProgress>());
        }
    }

    private static async Task<GroupProgress?> AskAsync(ClusterLink link, GroupFacts group)
    {
        int? members = group.State == "Empty" ? 0 : (await GroupDetails.AskAsync(link, group).ConfigureAwait(false))?.Members.Count;
        return members is null ? null : new(
            group.Name, Enum.TryParse(group.Type, ignoreCase: true, out GroupKind kind) ? kind : GroupKind.Classic, group.State,
            members.Value,
            [.. group.Positions.Select(static at => new CommittedPosition(at.Partition.Topic, at.Partition.Index, at.Committed))]);
    }
}
