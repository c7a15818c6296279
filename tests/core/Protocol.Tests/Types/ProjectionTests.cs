using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Protocol.Tests.Types;

public sealed class ProjectionTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(100)]
    public void Every_kind_of_source_gives_what_Select_gives(int count)
    {
        int[] array = [.. Enumerable.Range(10, count)];
        long[] expected = [.. array.Select(Square)];

        Assert.Equal(expected, array.ToArray(Square));
        Assert.Equal(expected, array.ToList().ToArray(Square));
        Assert.Equal(expected, array.Where(static _ => true).ToArray(Square));
        Assert.Equal(array.Index(), array.ToArray(static (number, index) => (index, number)));
    }

    private static long Square(int number) => (long)number * number;
}
