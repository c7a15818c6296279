namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>Type of a configuration value; the numbers are those of DescribeConfigs v3+ (KIP-569).</summary>
public enum ConfigType : sbyte
{
    /// <summary>A property that Apache Kafka does not know; its value is treated as sensitive.</summary>
    Unknown = 0,
    Boolean = 1,
    String = 2,
    Int = 3,
    Short = 4,
    Long = 5,
    Double = 6,
    List = 7,
    Class = 8,
    Password = 9,
}
