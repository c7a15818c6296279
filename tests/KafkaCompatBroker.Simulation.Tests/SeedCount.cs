namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>How many seeds a test runs. "tests/run quick" sets FEW_SEEDS, which leaves out what only many seeds can show.</summary>
internal static class SeedCount
{
    public static bool IsFull { get; } = string.IsNullOrEmpty(Environment.GetEnvironmentVariable("FEW_SEEDS"));

    public static ulong Of(ulong full) => IsFull ? full : Math.Max(2, full / 50);
}
