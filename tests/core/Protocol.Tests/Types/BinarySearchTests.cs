using System.Numerics;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Protocol.Tests.Types;

public sealed class BinarySearchTests
{
    /// <summary>The search sees only the results of its tests, so these are all inputs of up to that length.</summary>
    [Fact]
    public void Finds_every_boundary_in_every_length()
    {
        for (int count = 0; count <= 1_025; count++)
        {
            for (int passing = 0; passing <= count; passing++) Check(count, passing);
        }

        // Here the sum of two indexes overflows.
        foreach (int passing in new[] { 0, 1, int.MaxValue / 2, int.MaxValue - 1, int.MaxValue }) Check(int.MaxValue, passing);
    }

    private static void Check(int count, int passing)
    {
        BinarySearch search = new(count);
        for (int steps = 0; !search.IsDone; steps++)
        {
            if (steps > BitOperations.Log2((uint)count) || search.Middle < 0 || search.Middle >= count)
            {
                Assert.Fail($"Step {steps} tests index {search.Middle} of {count}, of which {passing} pass.");
            }

            search.Narrow(search.Middle < passing);
        }

        if (search.Passing != passing) Assert.Fail($"Found {search.Passing} of {count}, of which {passing} pass.");
    }
}
