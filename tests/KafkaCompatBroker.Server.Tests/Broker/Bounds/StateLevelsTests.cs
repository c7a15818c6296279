using KafkaCompatBroker.Broker.Partitions.Bounds;
using KafkaCompatBroker.Coordinators;

namespace KafkaCompatBroker.Broker.Tests.Bounds;

public sealed class StateLevelsTests
{
    private const long Pool = 10_000;
    private const long Ceiling = 13_000;

    // Partitions and transactional ids have only newcomers.
    private static readonly (int Kind, StateNeed Need)[] Requests =
    [
        (0, StateNeed.Newcomer), (1, StateNeed.Newcomer), (1, StateNeed.Growth), (2, StateNeed.Newcomer), (2, StateNeed.Growth),
        (2, StateNeed.Survival), (3, StateNeed.Newcomer),
    ];

    private readonly long[] _held = new long[4];
    private StateLevels _levels = new(Pool, Ceiling);

    [Fact]
    public void Nothing_is_refused_while_the_pool_has_room_and_no_order_of_floods_passes_the_ceiling()
    {
        Random random = new(1);
        for (int step = 0; step < 1_000; step++)
        {
            (int kind, StateNeed need) = Requests[random.Next(Requests.Length)];
            if (random.Next(5) == 0) _held[kind] = random.NextInt64(_held[kind] + 1);
            Assert.True(Fill(kind, need, most: 1_000) == 1_000 || _held.Sum() >= Pool, $"refused with room at step {step}");
            Assert.InRange(_held.Sum(), 0, Ceiling);
        }
    }

    [Fact]
    public void The_largest_kind_is_closed_and_no_flood_takes_the_reserve_of_another_kind_or_need()
    {
        _held[0] = 1_000;
        Assert.Equal(9_000, Fill(1, StateNeed.Newcomer));
        Assert.Equal([400, 0, 800, 400, 400, 200, 400], Requests.Select(request => Fill(request.Kind, request.Need)));
    }

    [Fact]
    public void Restarts_admit_no_newcomer_above_the_ceiling_and_leave_existing_clients_a_little()
    {
        _held[1] = 2 * Pool;
        Assert.Equal([0, 0, 100, 0, 100, 100, 0], Requests.Select(request => Fill(request.Kind, request.Need)));

        Array.Clear(_held);
        for (int start = 0; start < 50; start++)
        {
            _levels = new(Pool, Ceiling);
            for (int kind = 0; kind < _held.Length; kind++) Fill(kind, StateNeed.Newcomer);
        }

        Assert.Equal(Ceiling, _held.Sum());
    }

    [Fact]
    public void What_is_deleted_above_the_pool_is_not_filled_again()
    {
        _held[2] = 12_000;
        Assert.Equal(0, Fill(2, StateNeed.Newcomer));
        _held[2] = 11_000;
        Assert.Equal(0, Fill(2, StateNeed.Newcomer));
    }

    [Fact]
    public void Existing_clients_get_back_what_they_have_given_up_above_the_pool()
    {
        _held[2] = 12_000;
        Assert.Equal(0, Fill(2, StateNeed.Newcomer));
        _held[2] = 10_100;
        Assert.Equal((0, 1_900), (Fill(2, StateNeed.Newcomer), Fill(2, StateNeed.Survival, most: 1_900)));
    }

    [Fact]
    public void What_another_kind_has_taken_meanwhile_is_not_given_back()
    {
        _held[2] = 12_800;
        Assert.Equal(0, Fill(2, StateNeed.Newcomer));
        _held[2] = 10_800;
        Fill(2, StateNeed.Newcomer);
        _held[1] = 1_800;
        Fill(2, StateNeed.Survival);
        Assert.InRange(_held.Sum(), Ceiling, Ceiling + (Pool / 50));
    }

    [Fact]
    public void State_that_is_taken_over_does_not_use_the_reserve()
    {
        Fill(2, StateNeed.Newcomer);
        _held[2] += 900;
        _levels.Move(2, 900);
        Assert.Equal((0, 800), (Fill(2, StateNeed.Newcomer), Fill(2, StateNeed.Growth)));
    }

    private int Fill(int kind, StateNeed need, int most = int.MaxValue)
    {
        const int Step = 10;
        int bytes = 0;
        while (bytes < most && _held[kind] < _levels.UpdateLimitOf(need, kind, _held))
        {
            (_held[kind], bytes) = (_held[kind] + Step, bytes + Step);
        }

        return bytes;
    }
}
