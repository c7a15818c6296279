using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.ObjectStorage.Tests;

/// <summary>The records and objects that Apache Kafka 4.4 wrote with its LocalTieredStorage.</summary>
public sealed class GoldenSetTests : IDisposable
{
    private const int MetadataPartitions = 5;

    private readonly string _root = Directory.CreateTempSubdirectory("golden-").FullName;

    public GoldenSetTests() => new RecordedData("tiered").UnpackInto(_root);

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void Records_are_written_as_Kafka_wrote_them_and_to_the_same_partition()
    {
        Assert.Contains(Values(), value => RemoteLogRecords.Read(value.Bytes) is RemoteLogSegmentMetadataUpdateRecord);
        foreach ((int partition, byte[] bytes) in Values())
        {
            var record = RemoteLogRecords.Read(bytes);
            Assert.Equal(bytes, RemoteLogRecords.Write(record));
            if (record is not RemoteLogSegmentMetadataRecord { RemoteLogSegmentId.TopicIdPartition: var tiered }) continue;
            Assert.Equal(partition, RemoteLogRecords.PartitionOf(new TopicIdPartition(tiered.Id, tiered.Partition), MetadataPartitions));
        }
    }

    [Fact]
    public async Task Kafkas_objects_give_its_records_back_and_are_copied_under_the_same_names()
    {
        var records = Values().Select(value => RemoteLogRecords.Read(value.Bytes)).OfType<RemoteLogSegmentMetadataRecord>()
            .ToDictionary(RemoteSegmentKey.Of);
        using LocalTieredLayout kafkas = new(new DirectoryStore(Path.Join(_root, "remote"), createsRoot: false));
        using LocalTieredLayout ours = new(new DirectoryStore(Path.Join(_root, "copy"), createsRoot: true));
        List<StoredSegment> listed = await kafkas.ListAsync(default).ToListAsync();
        Assert.Equal(14, listed.Count(segment => segment.IsComplete));
        foreach (StoredSegment segment in listed)
        {
            RemoteLogSegmentMetadataRecord record = records[segment.Key], described = await kafkas.DescribeAsync(segment, default);
            (described.BrokerId, described.EventTimestampMs) = (record.BrokerId, record.EventTimestampMs);
            Assert.Equal(RemoteLogRecords.Write(record), RemoteLogRecords.Write(described));

            byte[] log = new byte[record.SegmentSizeInBytes];
            await kafkas.ReadAsync(segment.Key, 0, log, default);
            byte[][] indexes = await Task.WhenAll(Enum.GetValues<SegmentIndexKind>().Select(async kind =>
                kind == SegmentIndexKind.Transaction && record.TxnIndexEmpty
                    ? [] : await kafkas.ReadIndexAsync(segment.Key, kind, default)));
            await ours.CopyAsync(record, new(new MemoryContent(log), indexes[0], indexes[1], indexes[2], indexes[3], indexes[4]), default);
        }

        Assert.Equal(Files("remote"), Files("copy"));
    }

    private IEnumerable<string> Files(string directory) =>
        Directory.GetFiles(Path.Join(_root, directory), "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).Select(path =>
            $"{Path.GetRelativePath(Path.Join(_root, directory), path)} {Convert.ToBase64String(File.ReadAllBytes(path))}");

    private List<(int Partition, byte[] Bytes)> Values()
    {
        List<(int, byte[])> values = [];
        for (int partition = 0; partition < MetadataPartitions; partition++)
        {
            ReadOnlySpan<byte> log = File.ReadAllBytes(Path.Join(_root, "data", $"{RemoteLogRecords.Topic}-{partition}", $"{0:D20}.log"));
            while (!log.IsEmpty) log = log[Add(log, partition)..];
        }

        return values;

        int Add(ReadOnlySpan<byte> log, int partition)
        {
            RecordBatchView.TryRead(log, out RecordBatchView batch);
            using RecordReader reader = new(batch);
            while (reader.MoveNext()) values.Add((partition, reader.Current.Value.ToArray()));
            return batch.SizeInBytes;
        }
    }
}
