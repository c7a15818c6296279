namespace KafkaCompatBroker.Metadata.Image;

/// <summary>
/// Which leader epochs and producer ids the cluster moves past when a log has them and the metadata has not handed them out. Beyond these
/// limits a number is damaged or made up, and moving past it would leave no room.
/// </summary>
public static class UsedNumbers
{
    public const int EpochMax = int.MaxValue / 2;

    /// <summary>Above every id of <see cref="OwnProducerIds"/>, and below those that were copied from another cluster.</summary>
    public const long ProducerIdMax = 1L << 53;
}
