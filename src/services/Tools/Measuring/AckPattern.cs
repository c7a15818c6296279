using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>--ack-pattern: acknowledgement types that offsets take in turn. A renewed record takes the next one.</summary>
internal sealed class AckPattern
{
    private readonly AcknowledgeType[] _types;
    private readonly Dictionary<(TopicPartition, long), int> _renewals = [];

    /// <exception cref="UsageException">The pattern is invalid.</exception>
    public AckPattern(string words)
    {
        _types = words.Split(',').ToArray(Read);
        if (_types.All(static type => type == AcknowledgeType.Renew))
        {
            throw new UsageException("argument --ack-pattern: with renew alone no record would ever be done");
        }
    }

    public bool Rejects => _types.Contains(AcknowledgeType.Reject);

    public AcknowledgeType Next(TopicPartition partition, long offset)
    {
        _renewals.Remove((partition, offset), out int renewals);
        AcknowledgeType acknowledgement = _types[(offset + renewals) % _types.Length];
        if (acknowledgement == AcknowledgeType.Renew) _renewals[(partition, offset)] = renewals + 1;
        return acknowledgement;
    }

    private static AcknowledgeType Read(string word) => word.Trim().ToLowerInvariant() switch
    {
        "accept" => AcknowledgeType.Accept,
        "release" => AcknowledgeType.Release,
        "reject" => AcknowledgeType.Reject,
        "renew" => AcknowledgeType.Renew,
        _ => throw new UsageException($"argument --ack-pattern: '{word}' is not accept, release, reject or renew"),
    };
}
