namespace KafkaCompatBroker.Mirroring.Rules;

/// <summary>The value of --topics. Its <see cref="object.ToString"/> is stored in the points of a backup.</summary>
public interface ITopicSelection
{
    bool Matches(string topic);

    /// <summary>The plain names that match none of some topics.</summary>
    IEnumerable<string> Unmatched(IReadOnlyCollection<string> topics);
}
