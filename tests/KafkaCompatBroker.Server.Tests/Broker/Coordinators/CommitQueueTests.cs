using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Coordinators;

public sealed class CommitQueueTests
{
    private readonly List<ShardStep> _carriedOut = [];
    private readonly CommitQueue _queue;

    public CommitQueueTests() => _queue = new CommitQueue(_carriedOut.Add);

    [Fact]
    public async Task Steps_are_executed_and_completed_in_order_as_the_log_is_committed()
    {
        (ShardStep first, WaitingReply<Seen> firstReply) = Add(endOffset: 1, deadlineMs: 10);
        (ShardStep second, WaitingReply<Seen> secondReply) = Add(endOffset: 2, deadlineMs: 10);

        _queue.Committed(1);
        Assert.Equal([first], _carriedOut);
        Assert.Equal(ErrorCode.None, (await firstReply.Completion).Error);
        Assert.False(secondReply.Completion.IsCompleted);

        _queue.Committed(2);
        Assert.Equal([first, second], _carriedOut);
        Assert.True(_queue.IsEmpty);
    }

    [Fact]
    public async Task Effects_of_a_timed_out_step_still_run_when_it_is_committed()
    {
        (ShardStep late, WaitingReply<Seen> lateReply) = Add(endOffset: 1, deadlineMs: 10);
        (ShardStep next, WaitingReply<Seen> nextReply) = Add(endOffset: 2, deadlineMs: 20);

        _queue.Expire(nowMs: 10);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (await lateReply.Completion).Error);
        Assert.False(nextReply.Completion.IsCompleted);
        Assert.Empty(_carriedOut);
        Assert.Equal((1, 20), (_queue.FirstEndOffset, _queue.DeadlineMs));

        _queue.Committed(2);
        Assert.Equal([late, next], _carriedOut);
        Assert.Equal(ErrorCode.None, (await nextReply.Completion).Error);
    }

    [Fact]
    public async Task Nothing_is_executed_after_the_broker_loses_leadership()
    {
        _ = Add(endOffset: 1, deadlineMs: 10);
        (_, WaitingReply<Seen> reply) = Add(endOffset: 2, deadlineMs: 20);
        _queue.Expire(nowMs: 10);

        _queue.FailAll(ErrorCode.NotCoordinator);
        Assert.Equal(ErrorCode.NotCoordinator, (await reply.Completion).Error);
        Assert.True(_queue.IsEmpty);
        Assert.Empty(_carriedOut);
    }

    private (ShardStep Step, WaitingReply<Seen> Reply) Add(long endOffset, long deadlineMs)
    {
        ShardStep step = new(nowMs: 0, wallClockMs: 0);
        WaitingReply<Seen> reply = new();
        step.Respond(reply, new Seen(endOffset));
        step.AddEffect(new Wanted());
        _queue.Add(step, endOffset, deadlineMs);
        return (step, reply);
    }

    private sealed record Wanted : ShardEffect;
}
