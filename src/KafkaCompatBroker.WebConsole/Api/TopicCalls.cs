using System.Text.Json.Nodes;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.WebConsole.Cluster;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Lists, shows, creates and deletes topics.</summary>
internal static class TopicCalls
{
    private static readonly string[] Figures = ["partitions", "replicas", "records", "rate", "bytes", "groups", "lag"];
    private static readonly string[] RetentionKeys = ["retention.ms", "cleanup.policy"];

    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        ClusterPicture picture = await call.LookAsync().ConfigureAwait(false);
        bool wantsInternal = call.Given.Flag("internal");
        HashSet<string> stars = [.. call.Given.Items("stars").Select(static star => star.Text("topic"))];
        ListPage<Topic> page = new(
            call.Given, picture.Survey.Topics.Where(one => wantsInternal || !one.IsInternal), static one => one.Name!,
            (one, column) => FigureOf(one, column, picture), one => stars.Contains(one.Name!));
        IEnumerable<string> configurable = page.Rows
            .Where(static one => new Rights(one.TopicAuthorizedOperations).Has(AclOperation.DescribeConfigs))
            .Select(static one => one.Name!);
        Dictionary<string, JsonObject> configs =
            await ConfigCalls.FindValuesAsync(call.Link, ConfigResourceType.Topic, configurable, RetentionKeys).ConfigureAwait(false);
        return page.ToJson(topic =>
        {
            JsonObject row = Summarize(topic, picture);
            row["configs"] = configs.GetValueOrDefault(topic.Name!);
            return row;
        });
    }

    public static async Task<JsonObject> DescribeAsync(ConsoleCall call)
    {
        Topic topic = await call.Link.FindTopicAsync(call.Given.Text("topic")).ConfigureAwait(false);
        ClusterPicture picture = await call.LookAsync().ConfigureAwait(false);
        Survey survey = picture.Survey;
        JsonObject answer = Summarize(topic, picture);
        answer["may"] = new Rights(topic.TopicAuthorizedOperations).ToJson();
        answer["readers"] = survey.Readers[topic.Name!].OrderByDescending(static one => one.Lag).ToJson(
            static one => new JsonObject { ["name"] = one.Group.Name, ["state"] = one.Group.State, ["lag"] = one.Lag });
        answer["logs"] = topic.Partitions.OrderBy(static one => one.PartitionIndex).ToJson(one =>
        {
            TopicPartition key = new(topic.Name!, one.PartitionIndex);
            return new JsonObject
            {
                ["partition"] = one.PartitionIndex,
                ["leader"] = one.LeaderId < 0 ? null : one.LeaderId,
                ["replicas"] = one.ReplicaNodes.ToJson(),
                ["inSync"] = one.IsrNodes.ToJson(),
                ["start"] = survey.Ranges.GetValueOrDefault(key)?.Start,
                ["end"] = survey.Ranges.GetValueOrDefault(key)?.End,
                ["bytes"] = survey.BytesOf(key),
                ["rate"] = picture.WrittenTo([key]),
            };
        });
        return answer;
    }

    public static async Task<JsonObject> CreateAsync(ConsoleCall call)
    {
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = call.Given.Text("topic"),
            NumPartitions = call.Given.NumberOrNull<int>("partitions") ?? -1,
            ReplicationFactor = call.Given.NumberOrNull<short>("replicas") ?? -1,
            Configs =
            [
                .. call.Given.Items("configs").Select(static one =>
                    new CreateTopicsRequest.CreatableTopicConfig { Name = one.Text("name"), Value = one.TextOrNull("value") }),
            ],
        };
        var answer = await call.Link.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(
            new() { Topics = [topic], TimeoutMs = ClusterLink.ChangeTimeoutMs }).ConfigureAwait(false);
        RefusedCallException.ThrowIfError(answer.Topics[0].ErrorCode, answer.Topics[0].ErrorMessage);
        return [];
    }

    public static async Task<JsonObject> GrowAsync(ConsoleCall call)
    {
        var answer = await call.Link.AskAsync<CreatePartitionsRequest, CreatePartitionsResponse>(new()
        {
            Topics = [new() { Name = call.Given.Text("topic"), Count = call.Given.Number<int>("partitions"), Assignments = null }],
            TimeoutMs = ClusterLink.ChangeTimeoutMs,
        }).ConfigureAwait(false);
        RefusedCallException.ThrowIfError(answer.Results[0].ErrorCode, answer.Results[0].ErrorMessage);
        return [];
    }

    public static async Task<JsonObject> DeleteAsync(ConsoleCall call)
    {
        var answer = await call.Link.AskAsync<DeleteTopicsRequest, DeleteTopicsResponse>(
            new() { Topics = [new() { Name = call.Given.Text("topic") }], TimeoutMs = ClusterLink.ChangeTimeoutMs }).ConfigureAwait(false);
        RefusedCallException.ThrowIfError(answer.Responses[0].ErrorCode, answer.Responses[0].ErrorMessage);
        return [];
    }

    private static JsonObject Summarize(Topic topic, ClusterPicture picture)
    {
        JsonObject summary = new()
        {
            ["name"] = topic.Name,
            ["isInternal"] = topic.IsInternal,
            ["problem"] = picture.Problems.Find(problem => problem.Topics.Contains(topic.Name))?.Kind,
        };
        foreach (string figure in Figures)
            summary[figure] = FigureOf(topic, figure, picture);
        return summary;
    }

    private static double? FigureOf(Topic topic, string figure, ClusterPicture picture)
    {
        Survey survey = picture.Survey;
        IEnumerable<TopicPartition> keys = topic.Partitions.Select(one => new TopicPartition(topic.Name!, one.PartitionIndex));
        return figure switch
        {
            "partitions" => topic.Partitions.Length,
            "replicas" => topic.Partitions.FirstOrDefault()?.ReplicaNodes.Length,
            "records" => keys.Total(key => survey.Ranges.GetValueOrDefault(key)?.Count),
            "rate" => picture.WrittenTo(keys),
            "bytes" => keys.Total(survey.BytesOf),
            "groups" => survey.Readers[topic.Name!].Count(),
            "lag" => survey.Readers[topic.Name!].Max(static one => one.Lag),
            _ => null,
        };
    }
}
