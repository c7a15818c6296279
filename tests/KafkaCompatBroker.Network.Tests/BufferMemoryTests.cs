using KafkaCompatBroker.Network.Requests;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Network.Tests;

public sealed class BufferMemoryTests
{
    private const int MiB = 1024 * 1024;

    [Fact]
    public void The_buffer_of_a_frame_that_arrives_in_small_pieces_doubles()
    {
        const int Kibibyte = 1024, FrameBytes = (8 * Kibibyte * Kibibyte) - FrameReader.PrefixBytes;
        FrameReader frames = new(FrameBytes, new(long.MaxValue));
        SortedSet<int> sizes = [];
        foreach (byte[] piece in RawClient.Frame(new byte[FrameBytes]).Chunk(32 * Kibibyte))
        {
            Assert.True(frames.TryPrepare(out Span<byte> room));
            piece.CopyTo(room);
            frames.Commit(piece.Length);
            sizes.Add(frames.Buffer!.Bytes.Length / Kibibyte);
        }

        Assert.Equal([64, 128, 256, 512, 1024, 2048, 4096, 8192], sizes.ToArray());
    }

    [Fact]
    public void Small_users_that_stay_do_not_starve_large_ones()
    {
        MemoryQueue queue = new(new(MiB), headroomBytes: 2 * MiB);
        for (int count = 0; count < 16; count++) Assert.True(queue.TryTake(MiB / 8));
        Assert.True(queue.TryTake(MiB));
        MemoryQueue.Reservation next = queue.Reserve(MiB);
        Assert.Equal((false, true, false), (next.Task.IsCompleted, queue.HoldsTurn(MiB), queue.HoldsTurn(MiB / 8)));
        queue.Resize(MiB, 0);
        Assert.True(next.Task.IsCompleted);
    }

    [Fact]
    public void The_pool_reuses_a_bounded_amount_of_arrays_and_drops_them_when_idle()
    {
        FakeTimeProvider time = new();
        BufferPool pool = new(2 * MiB, time);
        byte[][] arrays = [pool.Rent(MiB), pool.Rent(MiB), pool.Rent(MiB), pool.Rent(3 * MiB)];
        foreach (byte[] array in arrays) pool.Return(array);
        pool.Trim();

        Assert.Equal(2 * MiB, pool.IdleBytes);
        Assert.Equal(MiB / 4, pool.Rent(200_000).Length);
        Assert.Same(arrays[2], pool.Rent(900_000));

        time.Advance(TimeSpan.FromSeconds(5));
        pool.Trim();
        Assert.Equal(0, pool.IdleBytes);
    }

    [Theory]
    [InlineData(192, 96, 6)]
    [InlineData(192, 2, 2)]
    [InlineData(24, 96, 2)]
    [InlineData(3072, 96, 96)]
    public void Only_little_memory_limits_the_threads(long heapMebibytes, int processors, int expected) =>
        Assert.Equal(expected, ProcessMemory.ProcessorsFor(heapMebibytes * MiB, processors));

    [Fact]
    public void A_share_keeps_a_quarter_while_others_use_the_common_memory()
    {
        MemoryShare common = new(60), one = new(100, common), other = new(100, common);
        one.Add(84);
        Assert.Equal(100, other.LimitBytes);
        one.Add(1);
        Assert.Equal(25, other.LimitBytes);
        one.Add(-85);
        Assert.Equal(0, common.UsedBytes);
    }

    [Fact]
    public void Large_users_take_turns_and_small_ones_pass()
    {
        MemoryQueue queue = new(new(MiB), headroomBytes: 2 * MiB);
        MemoryQueue.Reservation[] users = [queue.Reserve(2 * MiB), queue.Reserve(MiB), queue.Reserve(MiB), queue.Reserve(MiB)];
        Assert.Equal([true, false, false, false], users.Select(static user => user.Task.IsCompleted));
        Assert.False(queue.TryTake(MiB));
        Assert.True(queue.TryTake(1000));

        users[1].Release();
        users[0].Release();

        Assert.Equal((true, false, MiB + 1000), (users[2].Task.IsCompleted, users[3].Task.IsCompleted, queue.UsedBytes));
    }
}
