using System.Globalization;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupMetadataValue;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>The configs on which a task assignment depends.</summary>
/// <param name="StandbyReplicas">Number of standby replicas of each task's state.</param>
/// <param name="RackTags">Keys of the client tags in which the processes that keep the same state are to differ.</param>
internal sealed record AssignmentConfigs(int StandbyReplicas, IReadOnlyList<string> RackTags)
{
    /// <summary>The form in which the log stores them, so that a later epoch can detect a change.</summary>
    public LastAssignmentConfig[] ToRecord()
    {
        LastAssignmentConfig standby = new()
        {
            Key = "num.standby.replicas",
            Value = StandbyReplicas.ToString(CultureInfo.InvariantCulture),
        };
        return RackTags.Count == 0
            ? [standby] : [standby, new() { Key = "rack.aware.assignment.tags", Value = string.Join(',', RackTags) }];
    }

    public bool AreSameAs(LastAssignmentConfig[]? recorded) =>
        ToRecord().Select(static config => (config.Key, config.Value)).ToHashSet()
            .SetEquals((recorded ?? []).Select(static config => (config.Key, config.Value)));
}
