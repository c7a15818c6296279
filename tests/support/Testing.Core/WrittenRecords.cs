using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Testing;

/// <summary>Records as they come back from the log, each checked against what a node of that metadata.version can read.</summary>
public static class WrittenRecords
{
    // The first metadata.version at which Kafka's nodes read each version of a record. Records that are not listed have always existed, in
    // version 0.
    private static readonly Dictionary<Type, short[]> Since = new()
    {
        [typeof(RegisterBrokerRecord)] = [0, 7, 8, 17, 30],
        [typeof(BrokerRegistrationChangeRecord)] = [0, 7, 17, 30],
        [typeof(PartitionRecord)] = [0, 17, 23],
        [typeof(PartitionChangeRecord)] = [0, 17, 23],
        [typeof(UserScramCredentialRecord)] = [11],
        [typeof(RemoveUserScramCredentialRecord)] = [11],
        [typeof(RegisterControllerRecord)] = [15],
        [typeof(ClearElrRecord)] = [23],
        [typeof(UnregisterControllerRecord)] = [33],
    };

    public static IMessage[] Reread(IReadOnlyList<IMessage> records, short metadataVersion)
    {
        short after = records.OfType<FeatureLevelRecord>().SingleOrDefault(static record => record.Name == FeatureNames.MetadataVersion)
            ?.FeatureLevel ?? metadataVersion;
        return [.. RecordVersions.Of(records, metadataVersion).Select(entry => Reread(entry.Record, entry.Version, after))];
    }

    private static IMessage Reread(IMessage record, short version, short metadataVersion)
    {
        short[] since = Since.GetValueOrDefault(record.GetType(), [0]);
        Assert.True(
            version < since.Length && since[version] <= metadataVersion,
            $"{record.GetType().Name} in version {version} at metadata.version {metadataVersion}");
        return MetadataRecords.Read(MetadataRecords.Write(record, version));
    }
}
