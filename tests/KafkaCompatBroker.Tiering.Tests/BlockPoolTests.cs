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
