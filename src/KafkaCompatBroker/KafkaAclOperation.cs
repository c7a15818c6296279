namespace KafkaCompatBroker;

/// <summary>The operations of Apache Kafka's ACLs, with their protocol codes.</summary>
public enum KafkaAclOperation
{
    /// <summary>Every operation.</summary>
    All = 2,

    /// <summary>Consume from a topic, or join a group and commit its offsets. Implies Describe.</summary>
    Read = 3,

    /// <summary>Produce to a topic, or use a transactional id. Implies Describe.</summary>
    Write = 4,

    /// <summary>Create topics.</summary>
    Create = 5,

    /// <summary>Delete topics, records or groups. Implies Describe.</summary>
    Delete = 6,

    /// <summary>Add partitions, or change ACLs and reassignments. Implies Describe.</summary>
    Alter = 7,

    /// <summary>Read metadata and offsets.</summary>
    Describe = 8,

    /// <summary>Send the requests that nodes send to each other.</summary>
    ClusterAction = 9,

    /// <summary>Read configs.</summary>
    DescribeConfigs = 10,

    /// <summary>Change configs. Implies DescribeConfigs.</summary>
    AlterConfigs = 11,

    /// <summary>Get a producer id without Write on any topic.</summary>
    IdempotentWrite = 12,
}
