using System.Diagnostics;
using System.Text;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using static KafkaCompatBroker.Testing.StoreContract;

namespace KafkaCompatBroker.ObjectStorage.Tests;

public sealed class DirectoryStoreTests : IDisposable
{
    private const string AivenStem = "p/a-topic-7-lZ6vvmajTWKDBUTV6SQA-Q/42/00000000000000000100--dh9f8BMS4anaUnD8KWfWg";

    private readonly string _root = Directory.CreateTempSubdirectory("store-").FullName;

    private DirectoryStore Store => new(_root, createsRoot: false);

    private AivenLayout Aiven => new(Store, "p/", chunkBytes: 100);

    private string Manifest => Path.Join(_root, AivenStem + ".rsm-manifest");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_segment_is_copied_read_and_deleted_without_a_trace(bool isAiven)
    {
        await CopyReadAndDeleteAsync(isAiven ? Aiven : new LocalTieredLayout(Store), logBytes: 700_000);

        Assert.Empty(Directory.GetFiles(_root, "*", SearchOption.AllDirectories));
        Assert.Empty(Directory.GetDirectories(_root, "a-topic*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task The_manifest_has_the_fields_of_Aivens_plugin_and_gives_the_record_back()
    {
        await Aiven.CopyAsync(Record(1000), Contents(Bytes(1000)), default);

        Assert.Equal(
            """
            {"version":"1","chunkIndex":{"type":"fixed","originalChunkSize":100,"originalFileSize":1000,"transformedChunkSize":100,
            "finalTransformedChunkSize":100},"segmentIndexes":{"offset":{"position":0,"size":0},"timestamp":{"position":0,"size":12},
            "producerSnapshot":{"position":12,"size":10},"leaderEpoch":{"position":22,"size":8},"transaction":null},"compression":false,
            "remoteLogSegmentMetadata":{"remoteLogSegmentId":{"topicIdPartition":{"topicId":"lZ6vvmajTWKDBUTV6SQA-Q","topicPartition":
            {"topic":"a-topic-7","partition":42}},"id":"-dh9f8BMS4anaUnD8KWfWg"},"startOffset":100,"endOffset":999,"maxTimestampMs":1000,
            "brokerId":2,"eventTimestampMs":2000,"segmentLeaderEpochs":{"0":100,"3":200}}}
            """.ReplaceLineEndings(""),
            File.ReadAllText(Manifest));
        await FailsAsync(ObjectStoreError.NotFound, () => Aiven.ReadIndexAsync(Key, SegmentIndexKind.Transaction, default));
    }

    [Theory]
    [InlineData("\"compression\":false", "\"compression\":true", ObjectStoreError.Refused, "compression.enabled")]
    [InlineData("\"compression\"", "\"encryption\":{},\"compression\"", ObjectStoreError.Refused, "encryption.enabled")]
    [InlineData("\"-dh9", "\"Adh9", ObjectStoreError.Corrupt, "another segment")]
    [InlineData("\"size\":12", "\"size\":2000000000", ObjectStoreError.Corrupt, "2000000000 bytes")]
    [InlineData("{\"position\":22,\"size\":8}", "null", ObjectStoreError.Corrupt, "leaderEpoch is missing")]
    [InlineData("\"transaction\"", "\"tsansaction\"", ObjectStoreError.Corrupt, "unknown index")]
    public async Task No_byte_is_read_behind_an_unusable_manifest(string text, string replacement, ObjectStoreError error, string reason)
    {
        await Aiven.CopyAsync(Record(1000), Contents(Bytes(1000)), default);
        File.WriteAllText(Manifest, File.ReadAllText(Manifest).Replace(text, replacement));

        Assert.Contains(reason, await FailsAsync(error, () => Aiven.ReadAsync(Key, 0, new byte[1], default)));
    }

    [Theory]
    [InlineData("version", "version")]
    [InlineData("\"endOffset\":999", "\"endOffset\":199")]
    [InlineData("\"endOffset\":999", "\"endOffset\":9999")]
    [InlineData("\"maxTimestampMs\":1000", "\"maxTimestampMs\":100")]
    public async Task A_segment_is_described_as_its_objects_bear_out_whatever_its_manifest_says(string text, string wrong)
    {
        RecordBatchBuilder batch = new(new RecordBatchOptions { BaseOffset = 999 });
        batch.Append(1000, null, [1]);
        byte[] log = batch.Build();
        RemoteLogSegmentMetadataRecord record = Record(log.Length);
        byte[] epochs = "0\n2\n0 0\n3 200\n"u8.ToArray();
        await Aiven.CopyAsync(record, new(new MemoryContent(log), default, default, default, epochs, default), default);
        File.WriteAllText(Manifest.Replace("00100-", "01000-"), "the next segment");
        File.WriteAllText(Manifest, File.ReadAllText(Manifest).Replace(text, wrong));

        RemoteLogSegmentMetadataRecord described = await Aiven.DescribeAsync(await Aiven.ListAsync(default).FirstAsync(), default);

        Assert.Equal(RemoteLogRecords.Write(record), RemoteLogRecords.Write(described));
    }

    [Fact]
    public void A_manifest_with_any_byte_changed_or_cut_off_is_read_or_reported()
    {
        byte[] manifest = AivenManifest.Write(Record(1000), Contents(Bytes(1000)), 100);
        IEnumerable<byte[]> variants =
            from position in Enumerable.Range(0, manifest.Length)
            from text in (string?[])[null, "-", "\"", "99999999999", "null", "[]"]
            select text is null ? manifest[..position]
                : [.. manifest[..position], .. Encoding.UTF8.GetBytes(text), .. manifest[(position + 1)..]];

        Assert.All(
            variants, bytes => Assert.True(Xunit.Record.Exception(() => AivenManifest.Read(Key, bytes)) is null or ObjectStoreException));
    }

    [Fact]
    public async Task A_listing_skips_foreign_files_and_marks_an_interrupted_copy()
    {
        await Aiven.CopyAsync(Record(1000), Contents(Bytes(1000)), default);
        File.Move(Manifest, Path.Join(Path.GetDirectoryName(Manifest), "notes.txt"));

        Assert.False((await Aiven.ListAsync(default).SingleAsync()).IsComplete);
    }

    [Fact]
    public async Task A_put_that_fails_leaves_no_file()
    {
        FailingContent content = new(1_000_000, 600_000, _ => throw new InvalidDataException());

        await Assert.ThrowsAsync<InvalidDataException>(() => Store.PutAsync("a/b", content, default));

        await UntilAsync(() => Directory.GetFiles(_root, "*", SearchOption.AllDirectories).Length == 0);
    }

    [Fact]
    public async Task Objects_do_not_count_as_gone_while_the_directory_is_missing()
    {
        DirectoryStore store = new(Path.Join(_root, "unmounted"), createsRoot: false);

        await FailsAsync(ObjectStoreError.Refused, () => store.ReadAllAsync("a", 1, default));
        await FailsAsync(ObjectStoreError.Refused, () => store.DeleteAsync("a", default));
        await FailsAsync(ObjectStoreError.Refused, () => store.PutAsync("a", new MemoryContent(Bytes(1)), default));
        await FailsAsync(ObjectStoreError.Refused, () => store.ListAsync("", default).ToListAsync().AsTask());
    }

    [Fact]
    public async Task A_key_cannot_leave_the_directory()
    {
        File.WriteAllText(Path.Join(_root, "outside"), "");
        DirectoryStore store = new(Path.Join(_root, "inside"), createsRoot: true);

        await FailsAsync(ObjectStoreError.Refused, () => store.DeleteAsync("../outside", default));
    }

    [LinuxFact("needs a named pipe of Linux")]
    public async Task A_call_that_hangs_can_be_cancelled_and_blocks_no_other()
    {
        // Opening a pipe blocks until it has a writer, as a dead mount would.
        string pipe = Path.Join(_root, "pipe");
        using (Process mkfifo = Process.Start("mkfifo", [pipe])) await mkfifo.WaitForExitAsync();
        DirectoryStore store = Store;
        using CancellationTokenSource cancellation = new();
        Task hanging = store.ReadAllAsync("pipe", 1, cancellation.Token);

        await store.PutAsync("other", new MemoryContent(Bytes(1)), default);
        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => hanging);
        File.OpenHandle(pipe, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
    }

    [LinuxFact("needs the file modes of Linux")]
    public async Task Other_users_of_the_machine_cannot_read_an_object()
    {
        await Store.PutAsync("a", new MemoryContent(Bytes(1)), default);
        UnixFileMode mode = new FileInfo(Path.Join(_root, "a")).UnixFileMode;
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, mode & ~UnixFileMode.GroupRead);
    }

    [DiskFact]
    public async Task A_copy_leaves_no_pages_in_the_cache()
    {
        const int Size = 10 * 1024 * 1024;
        await Store.PutAsync("a", new MemoryContent(Bytes(Size)), default);

        using var file = File.OpenHandle(Path.Join(_root, "a"));
        Assert.All([0, Size - 1], position => Assert.False(PageCache.IsResident(file, position, 1)));
        Assert.Equal(Bytes(Size), await Store.ReadAllAsync("a", Size, default));
        Assert.True(PageCache.IsResident(file, Size - 1, 1));
    }

    private sealed class DiskFactAttribute : FactAttribute
    {
        public DiskFactAttribute() =>
            Skip = OperatingSystem.IsLinux() && new DriveInfo(Path.GetTempPath()).DriveFormat is "ext2" or "ext3" or "ext4" or "xfs"
                ? null : "needs a temporary directory on ext4 or XFS";
    }
}
