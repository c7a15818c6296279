using KafkaCompatBroker.Memory;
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
        FrameReader frames = new(FrameBytes, new(new(long.MaxValue)));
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

    [Fact]
    public void A_share_keeps_a_quarter_while_others_use_the_common_memory()
    {
        MemoryShare common = new(60), one = new(100, common), other = new(100, common);
        one.Add(59);
        Assert.Equal(100, other.LimitBytes);
        one.Add(1);
        Assert.Equal(25, other.LimitBytes);
        one.Add(-60);
        Assert.Equal(0, common.UsedBytes);
    }

    [Fact]
    public void A_share_shrinks_for_client_state_unless_the_user_has_set_it()
    {
        MemoryPlan plan = new(768 * MiB, processors: 2);
        MemoryShare planned = new(MiB) { Plan = plan }, given = new(MiB) { Plan = null };
        plan.AddState(plan.StateBytes);
        Assert.InRange(planned.LimitBytes, MiB / 4, MiB / 2);
        Assert.Equal(MiB, given.LimitBytes);
    }
}
