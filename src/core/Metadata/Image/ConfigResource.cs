namespace KafkaCompatBroker.Metadata.Image;

/// <summary>A resource that has dynamic configs. The empty broker name stands for the cluster-wide default.</summary>
/// <remarks>
/// This is a class because the runtime has precompiled collections of reference types; those of a struct would be compiled at each start.
/// </remarks>
public sealed record ConfigResource(ConfigResourceType Type, string Name)
{
    /// <summary>The default of all brokers.</summary>
    public static ConfigResource AllBrokers => new(ConfigResourceType.Broker, "");

    public static ConfigResource Topic(string name) => new(ConfigResourceType.Topic, name);

    public static ConfigResource Broker(int id) =>
        new(ConfigResourceType.Broker, id.ToString(System.Globalization.CultureInfo.InvariantCulture));
}
