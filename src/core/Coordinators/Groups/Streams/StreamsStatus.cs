using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>The status codes of a heartbeat response; the numbers are those of the protocol.</summary>
public enum StreamsStatus : sbyte
{
    /// <summary>The member runs an older topology than the group.</summary>
    StaleTopology = 0,

    /// <summary>A topic that the application reads is not there.</summary>
    MissingSourceTopics = 1,

    /// <summary>Topics that are read together have different numbers of partitions.</summary>
    IncorrectlyPartitionedTopics = 2,

    /// <summary>Internal topics of the application do not exist yet.</summary>
    MissingInternalTopics = 3,

    /// <summary>A member has requested the shutdown of the whole application.</summary>
    ShutdownApplication = 4,

    /// <summary>Tasks are assigned a little later, when more members may be there.</summary>
    AssignmentDelayed = 5,

    /// <summary>The member lacks rack-aware client tags, so standby tasks cannot be spread.</summary>
    MissingClientTags = 6,
}

/// <summary>Builds the status entries of a heartbeat response.</summary>
internal static class StreamsStatuses
{
    public static StreamsGroupHeartbeatResponse.StatusData With(this StreamsStatus status, string detail) =>
        new() { StatusCode = (sbyte)status, StatusDetail = detail };
}
