using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>--ack-pattern: verdicts that offsets take in turn. A record that was renewed takes the next one.</summary>
internal sealed class AckPattern
{
    private readonly AcknowledgeType[] _verdicts;
    private readonly Dictionary<(TopicPartition, long), int> _renewals = [];

    /// <exception cref="UsageFailure">The words are no such pattern.</exception>
    public AckPattern(string words)
    {
        _verdicts = [.. words.Split(',').Select(Read)];
        if (_verdicts.All(static one => one == AcknowledgeType.Renew))
            throw new UsageFailure("argument --ack-pattern: with renew alone no record would ever be done");
    }

    public AcknowledgeType Next(TopicPartition partition, long offset)
    {
        _renewals.Remove((partition, offset), out int renewals);
        AcknowledgeType verdict = _verdicts[(offset + renewals) % _verdicts.Length];
        if (verdict == AcknowledgeType.Renew) _renewals[(partition, offset)] = renewals + 1;
        return verdict;
    }

    private static AcknowledgeType Read(string word) => word.Trim().ToLowerInvariant() switch
    {
        "accept" => AcknowledgeType.Accept,
        "release" => AcknowledgeType.Release,
        "reject" => AcknowledgeType.Reject,
        "renew" => AcknowledgeType.Renew,
        _ => throw new UsageFailure($"argument --ack-pattern: '{word}' is not accept, release, reject or renew"),
    };
}
