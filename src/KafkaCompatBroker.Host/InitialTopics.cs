using System.Globalization;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Host.Configuration;
using KafkaCompatBroker.Host.Logging;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;
using static KafkaCompatBroker.Protocol.Messages.CreateTopicsRequest;

namespace KafkaCompatBroker.Host;

/// <summary>The topics of create.topics (KAFKA_CREATE_TOPICS): those that are missing are created at each start.</summary>
internal sealed class InitialTopics
{
    private const string Property = PropertyCatalog.CreateTopics;
    private const int TimeoutMs = 30_000;
    private static readonly TimeSpan RetryBackoff = TimeSpan.FromSeconds(1);

    private CreatableTopic[] _missing;
    private FailingWork? _failing;

    public InitialTopics(IReadOnlyDictionary<string, string> properties, Findings findings)
    {
        string separator = properties.GetValueOrDefault(PropertyCatalog.CreateTopicsSeparator, ",");
        char[] separators = separator is "" or @"$'\n'" ? ['\n', ' '] : [.. separator, '\n'];
        List<CreatableTopic> topics = [];
        foreach (string entry in properties.GetValueOrDefault(Property, "")
            .Split(separators, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (Parse(entry.Trim('"').Split(':', StringSplitOptions.TrimEntries)) is { } topic) topics.Add(topic);
            else findings.Errors.Add($"{Property}: '{entry}' is not NAME:PARTITIONS:REPLICAS, with :compact or :delete if wanted.");
        }

        _missing = [.. topics.DistinctBy(topic => topic.Name)];
    }

    public delegate Task<CreateTopicsResponse> Creation(CreateTopicsRequest request, CancellationToken token);

    /// <summary>One attempt. A topic may need brokers that start after this one is ready, so the start goes on after a failure.</summary>
    public async Task CreateAsync(Creation create, ILogger logger, CancellationToken token)
    {
        if (_missing.Length == 0) return;
        FailingWork failing = _failing ??= FailingWork.OfNode;
        try
        {
            CreateTopicsResponse response = await create(new() { TimeoutMs = TimeoutMs, Topics = _missing }, token);
            var failed = response.Topics.Where(topic => topic.ErrorCode is not (ErrorCode.None or ErrorCode.TopicAlreadyExists)).ToArray();
            foreach (var topic in failed) Note(topic.Name, $"{topic.ErrorCode}", topic.ErrorMessage);
            foreach (var topic in response.Topics.Except(failed)) failing.Forget(WorkOf(topic.Name));
            _missing = [.. _missing.Where(wanted => failed.Any(topic => topic.Name == wanted.Name))];
        }
        catch (TimeoutException cause)
        {
            foreach (var topic in _missing) Note(topic.Name, $"{ErrorCode.RequestTimedOut}", cause.Message);
        }

        static string WorkOf(string topic) => $"creation of topic {topic} of {Property}";

        void Note(string topic, string error, string? message)
        {
            if (failing.Note(WorkOf(topic), "", error)) HostLog.InitialTopicDelayed(logger, topic, message ?? error);
        }
    }

    /// <summary>Retries until every topic exists.</summary>
    public async Task RetryAsync(Creation create, ILogger logger, TimeProvider time, CancellationToken token)
    {
        while (_missing.Length > 0)
        {
            await Task.Delay(RetryBackoff, time, token);
            await CreateAsync(create, logger, token);
        }
    }

    private static CreatableTopic? Parse(string[] fields)
    {
        int partitions = -1;
        short replicas = -1;

        // Debezium's image takes an empty policy, which a compose file also gets from a variable that is not set.
        string? policy = fields is [_, _, _, not "" and var given] ? given : null;
        bool isValid = fields.Length <= 4 && TopicName.FindProblem(fields[0]) is null
            && (fields.Length < 2 || (int.TryParse(fields[1], CultureInfo.InvariantCulture, out partitions) && partitions > 0))
            && (fields.Length < 3 || (short.TryParse(fields[2], CultureInfo.InvariantCulture, out replicas) && replicas > 0))
            && policy is null or "compact" or "delete" or "compact,delete" or "delete,compact";
        return !isValid ? null : new CreatableTopic
        {
            Name = fields[0],
            NumPartitions = partitions,
            ReplicationFactor = replicas,
            Configs = policy is null ? [] : [new() { Name = "cleanup.policy", Value = policy }],
        };
    }
}
