using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>A record that is to be sent. Without a partition, the partitioner chooses one.</summary>
internal readonly record struct OutgoingRecord(
    ReadOnlyMemory<byte>? Key, ReadOnlyMemory<byte>? Value, RecordHeader[] Headers, int? Partition = null);
