using System.Runtime.CompilerServices;
using KafkaCompatBroker.Tiering.Reading;

namespace KafkaCompatBroker.Tiering.Tests;

public sealed class BlockPoolTests
{
    private const int BlockBytes = 2 * 1024 * 1024;

    private readonly BlockPool _pool = new(BlockBytes);

    [Theory]
    [InlineData(BlockBytes)]
    [InlineData((BlockBytes / 2) + 1)]
    public void A_block_is_reused_once_after_the_thread_that_returned_it_has_ended(int length)
    {
        byte[] block = _pool.Rent(length);
        Thread thread = new(() => _pool.Return(block));
        thread.Start();
        thread.Join();

        Assert.Same(block, _pool.Rent(length));
        Assert.NotSame(block, _pool.Rent(length));
    }

    [Theory]
    [InlineData(100, 128)]
    [InlineData(BlockBytes / 4, BlockBytes / 4)]
    [InlineData((1024 + 9) * 1024, (1024 + 16) * 1024)]
    [InlineData((1024 + 17) * 1024, BlockBytes)]
    [InlineData(BlockBytes + 1, 2 * BlockBytes)]
    public void The_size_of_a_buffer_is_known_before_it_is_rented(int length, int size) =>
        Assert.Equal((size, size), (_pool.SizeFor(length), _pool.Rent(length).Length));

    [Fact]
    public void A_full_collection_frees_spare_blocks()
    {
        WeakReference spare = RentAndReturn();

        GC.Collect();

        Assert.False(spare.IsAlive);
        Assert.Equal(BlockBytes, _pool.Rent(BlockBytes).Length);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference RentAndReturn()
    {
        byte[] block = _pool.Rent(BlockBytes);
        _pool.Return(block);
        return new WeakReference(block);
    }
}
