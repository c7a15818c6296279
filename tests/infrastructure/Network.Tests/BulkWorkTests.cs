using System.Collections.Concurrent;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Tests;

public sealed class BulkWorkTests
{
    private static readonly TimeSpan Piece = TimeSpan.FromMicroseconds(20);

    [Fact]
    public void A_thread_yields_after_every_piece_while_only_requests_want_its_processor()
    {
        (int yields, _) = Work(pieces: 10_000, number => TimeSpan.FromMicroseconds(number % 50 < 3 ? 200 : 1));

        Assert.Equal(10_000, yields);
    }

    [Theory]
    [InlineData(300)]
    [InlineData(3_000)]
    [InlineData(20_000)]
    public void A_thread_that_never_waits_leaves_the_work_half_of_the_time(int sliceMicroseconds)
    {
        (_, TimeSpan elapsed) = Work(pieces: 100_000, _ => TimeSpan.FromMicroseconds(sliceMicroseconds));

        Assert.InRange(100_000 * Piece / elapsed, 0.49, 0.51);
    }

    [Theory]
    [InlineData(BulkWork.PieceBytes + 1, null)]
    [InlineData(3 * BulkWork.PieceBytes, null)]
    [InlineData(8_000_000, 4096)]
    public async Task Large_responses_from_a_pool_thread_arrive_whole_and_in_order(int size, int? receiveBufferBytes)
    {
        await using var server = TestServer.WithOpenSlots(out BlockingCollection<ResponseSlot> opened);
        using RawClient client = server.Connect(receiveBufferBytes);
        byte[][] bodies = [new byte[size], new byte[10], new byte[size]];
        Array.ForEach(bodies, new Random(size).NextBytes);
        foreach (byte[] _ in bodies) client.SendFrame(1);
        ResponseSlot[] slots = Array.ConvertAll(bodies, _ => opened.Take());

        await Task.Run(() => Array.ForEach([2, 1, 0], index => slots[index].Complete(new ResponseFrame(bodies[index]))));

        Assert.All(bodies, body => Assert.True(body.AsSpan().SequenceEqual(client.ReadFrame())));
    }

    private static (int Yields, TimeSpan Elapsed) Work(int pieces, Func<int, TimeSpan> yieldTime)
    {
        (YieldPace pace, TimeSpan now, int yields) = (new(BulkWork.PieceBytes), TimeSpan.Zero, 0);
        for (int number = 0; number < pieces; number++)
        {
            now += Piece;
            if (!pace.MayYield(now)) continue;
            pace.NoteYield(now, now += yieldTime(number));
            yields++;
        }

        return (yields, now);
    }
}
