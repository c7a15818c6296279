using System.Globalization;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupMetadataValue;

namespace KafkaCompatBroker.Coordination.Groups.Streams;

/// <summary>Properties that decide on assignments.</summary>
/// <param name="StandbyReplicas">On how many other processes the state of a task is kept, too.</param>
/// <param name="RackTags">Keys of the client tags in which the processes that keep the same state are to differ.</param>
internal sealed record AssignmentConfigs(int StandbyReplicas, IReadOnlyList<string> RackTags)
{
    /// <summary>As the log keeps them, to tell in a later epoch whether they changed.</summary>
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
