using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>What has become of each line of <c>kafka-broker produce</c>, so that no record is lost silently.</summary>
/// <param name="isSync">Whether the first refused record ends the command.</param>
internal sealed class ProduceReport(ToolContext context, ClusterClient client, string topic, bool isSync)
{
    // The numbers of the lines that await their result. Results come in the order of each partition.
    private readonly Dictionary<int, Queue<long>> _waiting = [];
    private long _written;
    private long _refused;
    private string? _firstRefusal;

    public void Add(int partition, long line)
    {
        if (!_waiting.TryGetValue(partition, out Queue<long>? lines)) _waiting[partition] = lines = new();
        lines.Enqueue(line);
    }

    public void Acknowledge(int partition, int count)
    {
        Queue<long> lines = _waiting[partition];
        for (int i = 0; i < count; i++) lines.Dequeue();
        _written += count;
    }

    /// <exception cref="ServerErrorException">The command must stop: it is synchronous, or the next records would fail too.</exception>
    public void Fail(FailedRecord record)
    {
        ErrorCode code = record.Error.Code;
        if (code is not (ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge or ErrorCode.InvalidRecord or ErrorCode.InvalidTimestamp
            or ErrorCode.CorruptMessage))
        {
            throw code == ErrorCode.NetworkException ? new(code, $"The leader of {topic}-{record.Partition} does not respond.")
                : record.Error;
        }

        string refusal = $"Line {_waiting[record.Partition].Dequeue()} was refused: {record.Error.Message}";
        if (isSync) throw new ServerErrorException(code, refusal);
        _refused++;
        _firstRefusal ??= refusal;
        context.Log("ERROR", refusal);
    }

    /// <summary>Runs the command, says in one line what has failed, and returns the exit code.</summary>
    public int Run(Action send)
    {
        string failure;
        try
        {
            send();
            if (_refused == 0) return 0;
            failure = $"{_refused} of {_refused + _written} records failed. {_firstRefusal}";
        }
        catch (Exception problem) when (ToolFailure.Covers(problem))
        {
            string refused = _refused > 0 ? $" and {_refused} refused" : "";
            failure = $"Stopped writing to {topic} after {_written} acknowledged{refused} records. {Cause(problem)}";
        }

        context.Error.WriteLine(failure.ReplaceLineEndings(" "));
        return 1;
    }

    private string Cause(Exception problem) =>
        problem is ServerErrorException { Code: ErrorCode.RequestTimedOut or ErrorCode.NetworkException } or TimeoutException
        && client.Outage is { } outage ? $"The cluster cannot be reached: {outage}" : problem.Message;
}
