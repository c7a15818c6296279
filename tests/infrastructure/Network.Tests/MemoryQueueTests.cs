using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Network.Tests;

public sealed class MemoryQueueTests
{
    private const int MiB = 1024 * 1024;
    private const int Small = MiB / 8;

    private readonly MemoryQueue _queue = new(new(MiB), headroomBytes: MiB);

    [Fact]
    public void Small_users_that_stay_do_not_starve_large_ones()
    {
        MemoryQueue.User[] small = [.. Enumerable.Range(0, 16).Select(_ => Take(Small))];
        MemoryQueue.User large = Take(MiB);
        Task next = new MemoryQueue.User(_queue).WaitAsync(MiB);
        Assert.Equal((false, true, false), (next.IsCompleted, large.HoldsTurn, small[0].HoldsTurn));
        large.Resize(0);
        Assert.True(next.IsCompleted);
    }

    [Fact]
    public void Users_take_turns_to_exceed_the_share_and_leave_it_to_the_others()
    {
        MemoryQueue.User[] users = [.. Enumerable.Range(0, 4).Select(_ => new MemoryQueue.User(_queue))];
        foreach (MemoryQueue.User user in users) _ = user.WaitAsync(2 * MiB);
        Assert.Equal([false, true, true, true], users.Select(static user => user.IsWaiting));
        Take(MiB);
        Assert.False(new MemoryQueue.User(_queue).TryGrow(MiB));
        Take(1000);

        users[1].Resize(0);
        users[0].Resize(0);

        Assert.Equal((false, true, (3 * MiB) + 1000), (users[2].IsWaiting, users[3].IsWaiting, _queue.UsedBytes));
    }

    [Fact]
    public void Slow_users_lose_their_turn_until_they_hold_half_of_the_share()
    {
        Take(MiB);
        MemoryQueue.User[] users = [.. Enumerable.Range(0, 3).Select(_ => new MemoryQueue.User(_queue))];
        foreach (MemoryQueue.User user in users) _ = user.WaitAsync(MiB / 3);
        _queue.EndLongTurn();
        Assert.True(users[1].IsWaiting);

        for (int check = 0; check < 9; check++) _queue.EndLongTurn();

        Assert.Equal([false, false, true], users.Select(static user => user.IsWaiting));
        Take(Small);
    }

    [Fact]
    public void Users_that_waited_behind_a_slow_one_do_not_need_a_check_each()
    {
        MemoryQueue queue = new(new(MiB));
        MemoryQueue.User[] users = [.. Enumerable.Range(0, 4).Select(_ => new MemoryQueue.User(queue))];
        new MemoryQueue.User(queue).Resize(MiB);
        foreach (MemoryQueue.User user in users) _ = user.WaitAsync(Small);

        for (int check = 0; check < 2; check++) queue.EndLongTurn();

        Assert.DoesNotContain(users, static user => user.IsWaiting);
    }

    [Fact]
    public void A_user_that_has_lost_its_turn_needs_it_again_to_grow()
    {
        Take(MiB);
        MemoryQueue.User slow = Take(MiB / 3), next = new(_queue), successor = new(_queue);
        _ = next.WaitAsync(MiB / 3);
        for (int check = 0; check < 2; check++) _queue.EndLongTurn();

        Assert.Equal((false, false, false), (next.IsWaiting, slow.TryGrow(4 * MiB), successor.TryGrow(4 * MiB, predecessor: slow)));
        next.Resize(0);
        Assert.True(slow.TryGrow(4 * MiB));
    }

    [Fact]
    public void A_successor_takes_over_the_turn_of_its_predecessor_only()
    {
        MemoryQueue.User fitting = Take(MiB), exceeding = Take(2 * MiB);
        Assert.False(new MemoryQueue.User(_queue).TryGrow(4 * MiB, predecessor: fitting));
        Assert.True(new MemoryQueue.User(_queue).TryGrow(4 * MiB, predecessor: exceeding));
    }

    [Fact]
    public void Somebody_can_always_go_on_and_one_at_most_exceeds_the_share()
    {
        Random random = new(1);
        MemoryQueue.User[] users = [.. Enumerable.Range(0, 60).Select(_ => new MemoryQueue.User(_queue))];
        for (int step = 0; step < 20_000; step++)
        {
            MemoryQueue.User user = users[random.Next(users.Length)];
            long bytes = random.Next(2) == 0 ? random.Next(1, Small) : random.Next(1, 3 * MiB);
            if (user.HeldBytes > 0 || (user.IsWaiting && random.Next(10) == 0)) user.Resize(0);
            else if (!user.IsWaiting && !user.TryGrow(bytes)) _ = user.WaitAsync(bytes);

            Assert.Equal(users.Sum(static each => each.HeldBytes), _queue.UsedBytes);
            Assert.InRange(_queue.UsedBytes - users.Max(static each => each.HeldBytes), 0, 2 * MiB);
            Assert.True(!_queue.HasWaiters || users.Any(static each => each.HoldsTurn), $"all wait at step {step}");
        }
    }

    private MemoryQueue.User Take(long bytes)
    {
        MemoryQueue.User user = new(_queue);
        Assert.True(user.TryGrow(bytes));
        return user;
    }
}
