using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.Node;

/// <summary>
/// Serves kafka_exporter's series for the whole cluster on one page, for jobs and dashboards that scrape a single instance. This broker
/// queries all brokers as a client, with its own credentials, so Apache Kafka brokers respond too.
/// </summary>
internal sealed class ClusterMetricsRoute(NodeFacade node)
{
    private const int GroupsAtOnce = 100;

    // Lower than that of the node's own metrics, because each request makes every broker work.
    private const double ProcessorShare = 0.1;

    // One request at a time, because building a response takes far more memory than the response itself.
    public HttpRoute CreateRoute() =>
        new("GET", "/metrics/cluster", new RequestQueue(concurrency: 1, ProcessorShare, node.Time), RespondAsync);

    private Task<HttpResponse> RespondAsync(HttpRequest request, CancellationToken cancellation) => node.IsRunning
        ? MetricsText.RespondAsync(request, node.Config.Observation, MetricNaming.Usual, writer => WriteAsync(writer, cancellation))
        : Task.FromResult(HttpResponse.Of(503, "This broker is starting or stopping.\n"));

    private async Task WriteAsync(MetricsWriter writer, CancellationToken cancellation)
    {
        using ClusterLink link = new(node, node.InterBroker);
        ClusterSnapshot snapshot = await ClusterSnapshot.TakeAsync(link, node.Time.GetUtcNow().ToUnixTimeMilliseconds(), null)
            .WaitAsync(cancellation).WithoutHostPool();
        BrokerListMetrics.Write(writer, node.Image, node.Config.InterBrokerListener);
        writer.Add(
            Metric.Gauge("kafka_brokers_silent", "Brokers that did not respond: their offsets and groups are missing here."),
            snapshot.Unresponsive.Length);
        List<LeaderSeries> partitions =
        [
            .. from topic in snapshot.Topics
               where writer.Config.Topics.Admits(topic.Name!)
               from partition in topic.Partitions
               let name = new TopicPartition(topic.Name!, partition.PartitionIndex)
               let log = snapshot.Ranges.GetValueOrDefault(name)
               select new LeaderSeries(name, partition.LeaderId, partition.ReplicaNodes, partition.IsrNodes.Length, log?.Start, log?.End),
        ];
        writer.Add(LeaderSeries.Rows, partitions);
        foreach ((string topic, int count) in partitions.CountBy(static series => series.Name.Topic))
        {
            writer.Add(LeaderSeries.Partitions, count, ("topic", topic));
        }

        List<GroupProgress> groups = [];
        IEnumerable<GroupSummary> wanted = snapshot.Groups.Values.Where(summary => writer.Config.Groups.Admits(summary.Name));
        foreach (IEnumerable<GroupSummary> same in wanted.GroupBy(static summary => (summary.Coordinator, summary.State)))
        {
            await AddAsync(link, same, groups).WaitAsync(cancellation).WithoutHostPool();
        }

        LagSeries.Write(writer, groups, partitions.ToDictionary(static series => series.Name, static series => series.End));
        writer.AddFolded();
    }

    private static async Task AddAsync(ClusterLink link, IEnumerable<GroupSummary> coordinated, List<GroupProgress> groups)
    {
        foreach (GroupSummary[] some in coordinated.Chunk(GroupsAtOnce))
        {
            GroupProgress?[] responses = await Task.WhenAll(some.ToArray(summary => SendAsync(link, summary))).WithoutHostPool();

            // If a coordinator does not respond, skip its remaining groups instead of waiting for each chunk.
            if (responses.All(static progress => progress is null)) return;
            groups.AddRange(responses.OfType<GroupProgress>());
        }
    }

    private static async Task<GroupProgress?> SendAsync(ClusterLink link, GroupSummary group)
    {
        int? members = group.State == "Empty" ? 0 : (await link.TryDescribeAsync(group).WithoutHostPool())?.Members.Count;
        return members is null ? null : new(
            group.Name, Enum.TryParse(group.Type, ignoreCase: true, out GroupKind kind) ? kind : GroupKind.Classic, group.State,
            members.Value,
            group.Positions.ToArray(static at => new CommittedPosition(at.Partition.Topic, at.Partition.Index, at.Committed ?? -1)));
    }
}
