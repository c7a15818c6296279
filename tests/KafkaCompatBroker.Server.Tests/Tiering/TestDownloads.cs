using System.Runtime.InteropServices;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Reading;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Tiering.Tests;

internal sealed class TestCursor(RemoteSegment segment)
{
    public RemoteSegment Segment => segment;

    public long Offset { get; set; }

    public bool IsAtEnd => Offset == segment.NextOffset;
}

/// <summary>
/// A <see cref="SegmentReader"/> with the default limits, a clock that the test moves, and a store that counts its requests and
/// bytes. All segments have the same records, one in each batch.
/// </summary>
internal sealed class TestDownloads : TimeProvider
{
    private const int FetchBytes = 1024 * 1024;
    private const int LogBytes = 64_000_000;
    private const int UsualValueBytes = 16_000;

    private static readonly byte[] UsualLog = BuildLog(UsualValueBytes);

    private readonly byte[] _log;
    private readonly int _batches;
    private readonly CountingStore _store;
    private readonly DownloadCache _cache;
    private readonly SegmentReader _reader;
    private long _nowMs;
    private ulong _segments;

    public TestDownloads(int valueBytes = UsualValueBytes)
    {
        (_log, _batches) = (valueBytes == UsualValueBytes ? UsualLog : BuildLog(valueBytes), LogBytes / valueBytes);
        _store = new CountingStore(_log);
        TieringContext context =
            new(new DefaultsHost(), new LocalTieredLayout(_store), new TieringOptions(), this, new(this), NullLogger.Instance);
        _cache = new DownloadCache(context, CancellationToken.None);
        _reader = new SegmentReader(_cache, context);
    }

    public long DownloadedBytes => _store.Bytes;

    public int Requests => _store.Requests;

    public long FetchedBytes { get; private set; }

    /// <summary>The size of all buffers that downloads have used.</summary>
    public long BufferBytes => _store.Buffers.Sum(buffer => (long)buffer.Length);

    public override long TimestampFrequency => 1000;

    private int BatchBytes => _log.Length / _batches;

    /// <summary>A reader at the start of a new segment.</summary>
    public TestCursor NewCursor(int? batches = null) =>
        new(new() { Id = new Uuid(1, ++_segments), NextOffset = batches ?? _batches, SizeBytes = (batches ?? _batches) * BatchBytes });

    public override long GetTimestamp() => _nowMs;

    /// <summary>Moves the clock, and does what the broker's periodic task does.</summary>
    public void Advance(long ms)
    {
        _nowMs += ms;
        _cache.DropIdle();
    }

    public Task ReadIndexAsync(ulong segment) =>
        _cache.ReadIndexOrNoneAsync(KeyOf(new Uuid(2, segment)), SegmentIndexKind.Time, default);

    /// <summary>Reads segments side by side, as a fetch of several partitions does, and moves their offsets on.</summary>
    /// <returns>Whether it had to wait for the store.</returns>
    public async Task<bool> FetchAsync(params TestCursor[] cursors)
    {
        Task<RemoteRead[]> reading = Task.WhenAll(cursors.Select(cursor => _reader.ReadAsync(
            KeyOf(cursor.Segment.Id), cursor.Segment, following: null,
            new RemoteRange(cursor.Offset, cursor.Segment.NextOffset, FetchBytes, NeedsBatch: cursor == cursors[0]), default)));
        bool waits = !reading.IsCompleted;

        // Without the test's synchronization context all continuations run inline, so every run is the same.
        await Task.Run(_store.RespondToAll);
        Assert.True(reading.IsCompleted);
        foreach ((TestCursor cursor, RemoteRead read) in cursors.Zip(await reading))
        {
            Assert.True(_log.AsSpan((int)cursor.Offset * BatchBytes).StartsWith(read.Records.Span));
            (FetchedBytes, cursor.Offset) = (FetchedBytes + read.Records.Length, read.NextOffset);
            read.Dispose();
        }

        return waits;
    }

    private static RemoteSegmentKey KeyOf(Uuid segment) => new("topic", segment, 0, 0, segment);

    private static byte[] BuildLog(int valueBytes) =>
    [
        .. Enumerable.Range(0, LogBytes / valueBytes)
            .SelectMany(offset => Batches.Build(new() { BaseOffset = offset }, new string('x', valueBytes))),
    ];

    private sealed class CountingStore(byte[] log) : IObjectStore
    {
        private readonly Queue<TaskCompletionSource> _waiting = [];

        public string Location => "memory";

        public long Bytes { get; private set; }

        public int Requests { get; private set; }

        public HashSet<byte[]> Buffers { get; } = [];

        public void RespondToAll()
        {
            while (_waiting.TryDequeue(out TaskCompletionSource? response)) response.SetResult();
        }

        public async Task<int> ReadAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation)
        {
            Assert.True(MemoryMarshal.TryGetArray(destination, out ArraySegment<byte> buffer));
            (Bytes, Requests) = (Bytes + destination.Length, Requests + 1);
            Buffers.Add(buffer.Array!);
            TaskCompletionSource response = new();
            _waiting.Enqueue(response);
            await response.Task.ConfigureAwait(false);
            log.AsSpan((int)position, destination.Length).CopyTo(destination.Span);
            return destination.Length;
        }

        public Task<byte[]> ReadAllAsync(string key, int bytesMax, CancellationToken cancellation)
        {
            Requests++;
            return Task.FromResult<byte[]>([]);
        }

        public Task<bool> PutAsync(string key, IObjectContent content, CancellationToken cancellation) => throw new NotSupportedException();

        public Task DeleteAsync(string key, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<bool> DeleteUnfinishedAsync(string key, CancellationToken cancellation) => throw new NotSupportedException();

        public IAsyncEnumerable<StoredObject> ListAsync(string prefix, CancellationToken cancellation) => throw new NotSupportedException();

        public void Dispose() => Buffers.Clear();
    }

    private sealed class DefaultsHost : ITieringHost
    {
        public ConfigValues Values { get; } = new ConfigResolver(new Dictionary<string, string>()).BrokerValues(DynamicBrokerConfigs.None);

        public int BrokerId => 1;

        public string ClusterId => "cluster";

        public MetadataImage Image => throw new NotSupportedException();

        public IEnumerable<IHostedReplica> TieredReplicas => [];

        public IHostedReplica? Find(TopicPartition name) => null;

        public Task CreateTopicAsync(CreateTopicsRequest.CreatableTopic topic) => throw new NotSupportedException();

        public PartitionClient Peers => throw new NotSupportedException();

        public Uuid NewSegmentId() => throw new NotSupportedException();
    }
}
