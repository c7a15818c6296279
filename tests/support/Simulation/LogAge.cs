namespace KafkaCompatBroker.Simulation;

/// <summary>
/// Makes the logs of every seventh seed years old: their first offset, and some of their gaps, are near the sizes at which a narrowed
/// offset overflows. It has random numbers of its own, so it changes no other history.
/// </summary>
internal sealed class LogAge(ulong seed)
{
    private static readonly long[] Sizes = [1L << 31, 1L << 32, 1L << 40];

    private readonly SimulatedRandom _random = new(~seed);

    public bool IsOld { get; } = seed % 7 == 6;

    /// <summary>A first offset, or a gap; 0 in a young history.</summary>
    public long Draw(int perThousand = 1_000) => IsOld && _random.Chance(perThousand) ? _random.Pick(Sizes) + _random.Next(-30, 10) : 0;
}
