namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>Whether a property of a node is the cluster's, or in which way it belongs to one machine.</summary>
public enum PropertyScope
{
    /// <summary>It should be the same on every broker.</summary>
    Cluster,

    /// <summary>No two nodes have the same value, or no node should get that of another.</summary>
    Identity,

    /// <summary>A new machine begins with the value of another, and may change it.</summary>
    Local,

    /// <summary>How a node finds the controllers, which depends on when it joined.</summary>
    Quorum,

    /// <summary>Enables a feature at an address of the machine. Brokers should agree only on whether it is set.</summary>
    Address,

    /// <summary>Enables a feature with a file of the machine. Brokers should agree only on whether it is set.</summary>
    File,
}
