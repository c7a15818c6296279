using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// Moves one member one step towards its target assignment. The member first revokes the tasks that it loses. Only after it acknowledges
/// that does it get the target epoch and those target tasks that are free. So no two members process the same task, and no two members of a
/// process need the same state files. A task that only changes its role keeps its state.
/// </summary>
/// <param name="group">The group as it stands in the log.</param>
/// <param name="target">The member's target assignment.</param>
/// <param name="owned">The tasks that the member reports as owned; null when the request omits them.</param>
internal sealed class TaskReconciliation(
    StreamsGroup group, StreamsMember member, int targetEpoch, StreamsTasks target, StreamsTasks? owned)
{
    /// <param name="next">The member after the step; the same one when there is nothing to do.</param>
    /// <returns>
    /// FENCED_MEMBER_EPOCH for a member in a state that a later version of Kafka wrote, until it rejoins without tasks; null otherwise.
    /// </returns>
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

    /// <summary>True when the member reports one of these as owned, or omits its owned tasks.</summary>
    private bool Has(StreamsTasks tasks) => owned is null || owned.HasAnyOf(tasks);

    /// <param name="epoch">The epoch in which the member stays while it has tasks to revoke.</param>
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

        // Tasks that the member itself has revoked are free for it too. A task that becomes active stops being a standby or warm-up task.
        AssignedTask[] taken = [.. target.Active.All.Where(task => !kept.Active.Has(task) && IsFree(task))];
        TaskSet active = kept.Active.And(taken.Select(task => task with { Epoch = targetEpoch }));
        StreamsTasks assigned = new(
            active,
            kept.Standby.Where(task => !active.Has(task)).And(target.Standby.All.Where(IsFreeInProcess)),
            kept.Warmup.Where(task => !active.Has(task)).And(target.Warmup.All.Where(IsFreeInProcess)));
        return member.MoveTo(targetEpoch) with
        {
            State = assigned.HasAllOf(target) ? StreamsMemberState.Stable : StreamsMemberState.UnreleasedTasks,
            Assigned = assigned,
            PendingRevocation = StreamsTasks.None,
        };
    }

    /// <summary>The wanted standby or warm-up tasks whose state the member already has, in any role.</summary>
    private TaskSet Replicas(StreamsTasks present, TaskSet wanted) =>
        wanted.Where(task => present.Standby.Has(task) || present.Warmup.Has(task) || (present.Active.Has(task) && IsFreeInProcess(task)));

    /// <summary>State that the member keeps until it may take over the task.</summary>
    private IEnumerable<AssignedTask> AwaitedReplicas(TaskSet present) => present.All.Where(target.Active.Has);

    private bool IsFree(AssignedTask task) => group.IsFree(task, member.MemberId) && IsFreeInProcess(task);

    private bool IsFreeInProcess(AssignedTask task) => !group.IsHeldInSameProcess(task, member);
}
