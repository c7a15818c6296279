using System.Diagnostics;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>Creates many topics, one request after another, and requests the metadata of all of them at once.</summary>
internal static class TopicLoad
{
    private const short CreateVersion = 5;
    private const short DeleteVersion = 3;
    private const short MetadataVersion = 9;
    private const int TimeoutMs = 60_000;

    /// <summary>
    /// Creates <c>--topics</c> topics, <c>--per-request</c> of them in a request; also says what they cost the broker in memory.
    /// </summary>
    public static LoadResult Create(LoadOptions options)
    {
        using var client = new WireClient(options.Bootstrap);
        var latency = new LatencyHistogram();
        (long created, long requests, long failed) = (0, 0, 0);
        string firstError = "";
        double kibBefore = options.BrokerPid is { } pid ? ProcessMemory.DataKib(pid) : 0;
        double cpuMs = options.BrokerPid is { } before ? ProcessCpu.Ms(before) : 0;
        long start = Stopwatch.GetTimestamp();
        for (int at = options.FirstTopic; at < options.FirstTopic + options.Topics && !Ends(); at += options.PerRequest)
        {
            int count = Math.Min(options.PerRequest, options.FirstTopic + options.Topics - at);
            var request = new CreateTopicsRequest
            {
                TimeoutMs = TimeoutMs,
                Topics = [.. Enumerable.Range(at, count).Select(number => new CreateTopicsRequest.CreatableTopic
                {
                    Name = NameOf(options, number),
                    NumPartitions = options.Partitions,
                    ReplicationFactor = options.ReplicationFactor,
                    Configs = [.. options.Configs.Select(TopicSetup.Config)],
                })],
            };
            long sent = Stopwatch.GetTimestamp();
            CreateTopicsResponse response = client.Call(request, CreateVersion);
            latency.Record(Stopwatch.GetTimestamp() - sent);
            requests++;
            foreach (CreateTopicsResponse.CreatableTopicResult topic in response.Topics)
            {
                if (topic.ErrorCode == ErrorCode.None)
                {
                    created++;
                    continue;
                }

                failed++;
                if (firstError.Length == 0) firstError = $"{topic.Name}: {topic.ErrorCode} {topic.ErrorMessage}";
            }
        }

        double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        var result = new LoadResult
        {
            Seconds = seconds,
            Requests = requests,
            Records = created,
            Errors = failed,
            FirstError = firstError,
            Latency = latency,
            BrokerCpuMs = options.BrokerPid is { } after ? ProcessCpu.Ms(after) - cpuMs : null,
        };
        result.Extra["topicsPerSecond"] = created / seconds;
        if (options.BrokerPid is { } again)
        {
            result.Extra["residentKib"] = ProcessMemory.ResidentKib(again);
            result.Extra["kibPerPartition"] = (ProcessMemory.DataKib(again) - kibBefore) / Math.Max(1, created * options.Partitions);
        }

        return result;

        bool Ends() => Stopwatch.GetElapsedTime(start).TotalSeconds >= options.Seconds;
    }

    /// <summary>
    /// Requests the metadata of all topics until at least <c>--topics</c> exist and all partitions have a leader. Reports the total time
    /// and that of the last request.
    /// </summary>
    public static LoadResult AwaitAll(LoadOptions options)
    {
        long start = Stopwatch.GetTimestamp();
        string last = "";
        while (Stopwatch.GetElapsedTime(start).TotalSeconds < options.Seconds)
        {
            try
            {
                using var client = new WireClient(options.Bootstrap);
                long asked = Stopwatch.GetTimestamp();
                MetadataResponse metadata = client.Call(new MetadataRequest { Topics = null }, MetadataVersion);
                double answerMs = Stopwatch.GetElapsedTime(asked).TotalMilliseconds;
                int led = metadata.Topics.Count(
                    topic => topic.Partitions.All(partition => partition.LeaderId >= 0 && partition.IsrNodes.Length == options.InSync));
                last = $"{metadata.Topics.Length} topics, {led} led";
                if (metadata.Topics.Length >= options.Topics && led == metadata.Topics.Length)
                {
                    var result = new LoadResult { Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds, Requests = 1, Records = led };
                    result.Extra["loadedMs"] = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
                    result.Extra["answerMs"] = answerMs;
                    if (options.BrokerPid is { } pid) result.Extra["residentKib"] = ProcessMemory.ResidentKib(pid);
                    return result;
                }
            }
            catch (Exception cause) when (cause is IOException or System.Net.Sockets.SocketException)
            {
                last = cause.Message;
            }

            // Polling must not become the load.
            Thread.Sleep(10 + (int)(Stopwatch.GetElapsedTime(start).TotalMilliseconds / 10));
        }

        return new LoadResult { Errors = 1, FirstError = last };
    }

    /// <summary>Deletes what <see cref="Create"/> made.</summary>
    public static LoadResult Delete(LoadOptions options)
    {
        using var client = new WireClient(options.Bootstrap);
        long start = Stopwatch.GetTimestamp();
        int failed = Enumerable.Range(options.FirstTopic, options.Topics).Select(number => NameOf(options, number))
            .Chunk(options.PerRequest)
            .Select(names => new DeleteTopicsRequest { TopicNames = names, TimeoutMs = TimeoutMs })
            .SelectMany(request => client.Call(request, DeleteVersion).Responses)
            .Count(static topic => topic.ErrorCode != ErrorCode.None);
        return new LoadResult { Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds, Records = options.Topics, Errors = failed };
    }

    private static string NameOf(LoadOptions options, int number) => $"{options.Topic}-{number:d7}";
}
