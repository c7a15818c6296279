namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// The task offsets and task end offsets that a member last reported. They are not in the log; members report them again after a crash.
/// </summary>
/// <param name="Reached">Offsets up to which it has the state.</param>
/// <param name="Ends">Offsets up to which there is state.</param>
internal sealed record TaskOffsets(
    IReadOnlyDictionary<(string Subtopology, int Partition), long> Reached,
    IReadOnlyDictionary<(string Subtopology, int Partition), long> Ends)
{
    private static readonly Dictionary<(string, int), long> Nothing = [];

    public static TaskOffsets None { get; } = new(Nothing, Nothing);
}
