namespace KafkaCompatBroker.Quorum;

/// <summary>A read of the running metadata log has met damage.</summary>
/// <param name="finding">What is damaged.</param>
/// <param name="offset">The first offset that cannot be read.</param>
internal sealed class MetadataDamageException(string finding, long offset)
    : IOException($"The metadata log is damaged: {finding}. Start the node again; it then fetches the records from another voter.")
{
    public string Finding { get; } = finding;

    public long Offset { get; } = offset;
}
