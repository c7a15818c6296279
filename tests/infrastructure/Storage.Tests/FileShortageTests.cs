using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>The proof descriptors does the same to a real process.</summary>
public class FileShortageTests
{
    private int _calls;

    [Theory]
    [InlineData(12)]
    [InlineData(23)]
    [InlineData(24)]
    public void A_call_outlasts_a_lack_of_descriptors_or_memory_unless_it_is_of_a_fetch(int errno)
    {
        Assert.Throws<IOException>(() => FileShortage.WithoutWaiting(() => SucceedAtFifthCall(errno)));
        Assert.Equal(5, SucceedAtFifthCall(errno));
    }

    [Fact]
    public void An_error_of_the_device_is_not_retried()
    {
        Assert.Throws<IOException>(() => SucceedAtFifthCall(errno: 5));
        Assert.Equal(1, _calls);
    }

    private int SucceedAtFifthCall(int errno) => FileShortage.Retry(() => ++_calls < 5 ? throw new IOException("refused", errno) : _calls);
}
