using KafkaCompatBroker.Storage.Directories;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>What stands in for the kernel's write-back where that may be late.</summary>
public sealed class WriteBackTests
{
    [Theory]
    [InlineData("3000\n", "500\n", true)]
    [InlineData("100\n", "100\n", true)]
    [InlineData("3001\n", "500\n", false)]
    [InlineData("3000\n", "1500\n", false)]
    [InlineData("3000\n", "0\n", false)]
    [InlineData("4294967295\n", "500\n", false)]
    [InlineData("", "500\n", false)]
    public void The_kernel_is_relied_on_only_with_its_default_delay_or_less(string age, string interval, bool isPrompt) =>
        Assert.Equal(isPrompt, KernelWriteBack.IsPrompt(age, interval));

    [Fact]
    public void A_log_is_flushed_when_its_oldest_unflushed_record_has_the_age()
    {
        using TestLog test = TestLog.Create();
        test.Append(Batches.Of("a"));

        Assert.Equal([0, 1], ((long[])[29_999, 30_000]).Select(afterMs =>
        {
            KernelWriteBack.FlushIfOlder(test.Log, 30_000, TestLog.WallClockMs + afterMs);
            test.WaitForLane();
            return test.Log.RecoveryPoint;
        }));
    }
}
