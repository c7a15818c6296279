using System.Text.Json;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>kafka-delete-records.sh: drops the records before given offsets.</summary>
internal static class DeleteRecordsTool
{
    private static readonly OptionTable Options = new(
        "This tool helps to delete records of the given partitions down to the specified offset.",
        Option.Server,
        Option.Config,
        new("offset-json-file", "FILE",
            "REQUIRED: {\"partitions\": [{\"topic\": \"foo\", \"partition\": 1, \"offset\": 3}], \"version\": 1}; "
            + "the offset -1 is the end."));

    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = Options.Parse(arguments);
        given.Required("bootstrap-server");
        Dictionary<TopicPartition, long> offsets = Read(given.Required("offset-json-file"));
        using ClusterClient client = ClientProperties.Connect(context, given);
        context.Out.WriteLine("Executing records delete operation");
        Dictionary<TopicPartition, DeleteRecordsResponse.DeleteRecordsPartitionResult> results = Delete(client, offsets);
        context.Out.WriteLine("Records delete operation completed:");
        foreach (TopicPartition partition in offsets.Keys)
        {
            DeleteRecordsResponse.DeleteRecordsPartitionResult result = results[partition];
            if (result.ErrorCode == ErrorCode.None)
            {
                context.Out.WriteLine($"partition: {partition}\tlow_watermark: {result.LowWatermark}");
                continue;
            }

            ServerErrorException error = new(result.ErrorCode);
            context.Out.WriteLine($"partition: {partition}\terror: {error.WithName}");
            context.Log("ERROR",
                $"DeleteRecords request for topic partition {partition} failed due to an error {result.ErrorCode.WireName()}");
        }

        return 0;
    }

    private static Dictionary<TopicPartition, long> Read(string file)
    {
        JsonElement root = Json.ReadFile(file);
        if (root.ValueKind == JsonValueKind.Object && root.TryGetProperty("version", out JsonElement version) && version.Whole() != 1)
            throw new ToolFailure($"Not supported version field value {version.Whole()}");
        Dictionary<TopicPartition, long> offsets = [];
        List<TopicPartition> repeated = [];
        foreach (JsonElement one in root.Field("partitions").Items())
        {
            TopicPartition partition = new(one.Field("topic").Text(), one.Field("partition").Int());
            if (!offsets.TryAdd(partition, one.Field("offset").Whole())) repeated.Add(partition);
        }

        return repeated.Count == 0 ? offsets
            : throw new ToolFailure($"Offset json file contains duplicate topic partitions: {string.Join(',', repeated)}");
    }

    private static Dictionary<TopicPartition, DeleteRecordsResponse.DeleteRecordsPartitionResult> Delete(
        ClusterClient client, Dictionary<TopicPartition, long> offsets)
    {
        Dictionary<TopicPartition, DeleteRecordsResponse.DeleteRecordsPartitionResult> results = [];
        return client.Repeat("deleteRecords", () =>
        {
            Dictionary<TopicPartition, int> leaders =
                client.Leaders("deleteRecords", offsets.Keys.Select(static one => one.Topic));
            foreach (TopicPartition one in offsets.Keys.Where(one => !leaders.ContainsKey(one)))
                results[one] = new DeleteRecordsResponse.DeleteRecordsPartitionResult { ErrorCode = ErrorCode.UnknownTopicOrPartition };
            foreach (IGrouping<int, TopicPartition> group in offsets.Keys.Where(one => !results.ContainsKey(one))
                .GroupBy(one => leaders[one]).ToList())
            {
                DeleteRecordsRequest request = new()
                {
                    TimeoutMs = client.Settings.RequestTimeoutMs,
                    Topics = [.. group.GroupBy(static one => one.Topic).Select(topic => new DeleteRecordsRequest.DeleteRecordsTopic
                    {
                        Name = topic.Key,
                        Partitions = [.. topic.Select(one => new DeleteRecordsRequest.DeleteRecordsPartition
                        {
                            PartitionIndex = one.Partition, Offset = offsets[one],
                        })],
                    })],
                };
                foreach (DeleteRecordsResponse.DeleteRecordsTopicResult topic in
                    client.Broker(group.Key).Call<DeleteRecordsRequest, DeleteRecordsResponse>(request).Topics)
                {
                    foreach (DeleteRecordsResponse.DeleteRecordsPartitionResult one in topic.Partitions)
                    {
                        if (one.ErrorCode == ErrorCode.NotLeaderOrFollower) throw new ServerErrorException(one.ErrorCode);
                        results[new TopicPartition(topic.Name, one.PartitionIndex)] = one;
                    }
                }
            }

            return results;
        });
    }
}
