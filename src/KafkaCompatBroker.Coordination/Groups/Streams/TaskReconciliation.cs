using KafkaCompatBroker.Coordination.Groups.Consumer;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordination.Groups.Streams;

/// <summary>
/// Takes one member one step nearer to its target: first it gives up what is no longer its own, and only when it says that it did does it
/// get the target's epoch and what is free of the target. So nobody processes what another one does, and no two members of a process need
/// the same files. A task that only changes its role keeps its state.
/// </summary>
/// <param name="group">The group as it stands in the log.</param>
/// <param name="member">The member.</param>
/// <param name="targetEpoch">Epoch of the target.</param>
/// <param name="target">What the member should have.</param>
/// <param name="owned">What the member says it has; null when it does not say.</param>
internal sealed class TaskReconciliation(
    StreamsGroup group, StreamsMember member, int targetEpoch, StreamsTasks target, StreamsTasks? owned)
{
    /// <param name="next">The member after the step; the same one when there is nothing to do.</param>
    /// <returns>FENCED_MEMBER_EPOCH for a member in a state that a later version of Kafka wrote, until it starts anew; null
    /// otherwise.</returns>
    public GroupError? TryStep(out StreamsMember next)
    {
        next = member;
        switch (member.State)
        {
            case StreamsMemberState.Stable:
                if (member.Epoch != targetEpoch) next = Advance(member.Epoch);
                return null;
            case StreamsMemberState.UnrevokedTasks:
                if (!Has(member.PendingRevocation)) next = Advance(member.Epoch + 1);
                return null;
            case StreamsMemberState.UnreleasedTasks:
                next = Advance(member.Epoch);
                return null;
            default:
                if (owned is not { IsEmpty: true })
                {
                    return new GroupError(
                        ErrorCode.FencedMemberEpoch,
                        "The state of this member was written by a later version; it has to join again without tasks.");
                }

                next = Advance(targetEpoch);
                return null;
        }
    }

    /// <summary>True when the member says that it has one of these, or says nothing.</summary>
    private bool Has(StreamsTasks tasks) => owned is null || owned.HasAnyOf(tasks);

    /// <param name="epoch">The epoch in which the member stays while it has to give up tasks.</param>
    private StreamsMember Advance(int epoch)
    {
        StreamsTasks present = member.Assigned;
        StreamsTasks going = new(
            present.Active.Where(task => !target.Active.Has(task)),
            present.Standby.Where(task => !target.Has(task)),
            present.Warmup.Where(task => !target.Has(task)));
        StreamsTasks kept = new(
            present.Active.Where(target.Active.Has),
            Replicas(present, target.Standby).And(AwaitedReplicas(present.Standby)),
            Replicas(present, target.Warmup).And(AwaitedReplicas(present.Warmup)));
        if (!going.IsEmpty && Has(going))
        {
            return member.MoveTo(epoch) with
            {
                State = StreamsMemberState.UnrevokedTasks,
                Assigned = kept,
                PendingRevocation = going,
            };
        }

        // What it has given up is free for it, too, and what it takes over it keeps no longer beside the one who had it.
        AssignedTask[] taken = [.. target.Active.All.Where(task => !kept.Active.Has(task) && IsFree(task))];
        TaskSet active = kept.Active.And(taken.Select(task => task with { Epoch = targetEpoch }));
        StreamsTasks assigned = new(
            active,
            kept.Standby.Where(task => !active.Has(task)).And(target.Standby.All.Where(IsFreeBeside)),
            kept.Warmup.Where(task => !active.Has(task)).And(target.Warmup.All.Where(IsFreeBeside)));
        return member.MoveTo(targetEpoch) with
        {
            State = assigned.HasAllOf(target) ? StreamsMemberState.Stable : StreamsMemberState.UnreleasedTasks,
            Assigned = assigned,
            PendingRevocation = StreamsTasks.None,
        };
    }

    /// <summary>What the member has of the state that it should keep, in whatever role it has it now.</summary>
    private TaskSet Replicas(StreamsTasks present, TaskSet wanted) =>
        wanted.Where(task => present.Standby.Has(task) || present.Warmup.Has(task) || (present.Active.Has(task) && IsFreeBeside(task)));

    /// <summary>State that the member keeps until it may take over the task.</summary>
    private IEnumerable<AssignedTask> AwaitedReplicas(TaskSet present) => present.All.Where(target.Active.Has);

    private bool IsFree(AssignedTask task) => group.IsFree(task, member.MemberId) && IsFreeBeside(task);

    private bool IsFreeBeside(AssignedTask task) => !group.IsHeldBeside(task, member);
}
