using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>What is particular to the rules of Windows. <see cref="TestFileStores"/> applies them to the other tests, too.</summary>
public sealed class WindowsFileTests : IDisposable
{
    private static readonly byte[] Content = [1, 2, 3];

    private readonly TestDirectory _home = new();
    private readonly WindowsRulesFileStore _rules;

    public WindowsFileTests() => _rules = new WindowsRulesFileStore(new LocalFileStore(_home.Path));

    public void Dispose() => _home.Dispose();

    [Fact]
    public void The_rules_refuse_to_replace_or_delete_an_open_file_and_to_rename_its_directory()
    {
        _rules.CreateDirectory(At("log-0"));
        _rules.Write(At("log-0", "other"), Content, durable: false);
        using (_rules.OpenSegment(At("log-0", "open")))
        {
            Assert.Throws<StorageException>(() => _rules.Rename(At("log-0", "other"), At("log-0", "open")));
            Assert.Throws<StorageException>(() => _rules.Delete(At("LOG-0", "open")));
            Assert.Throws<StorageException>(() => _rules.Rename(At("log-0"), At("log-1")));
            Assert.Throws<StorageException>(() => _rules.DeleteDirectory(At("log-0")));
        }

        _rules.Rename(At("LOG-0"), At("log-1"));
        Assert.Equal(Content, _rules.ReadAll(At("Log-1", "other")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replaced_or_deleted_segment_stays_readable_until_it_is_closed(bool isReplaced)
    {
        WindowsFileStore store = new(_rules, TimeSpan.Zero);
        store.Write(At("new"), [9], durable: false);
        using (ISegmentFile old = store.OpenSegment(At("segment")))
        {
            old.Write(0, Content, []);
            if (isReplaced) store.Rename(At("new"), At("segment"));
            else store.Delete(At("segment"));

            old.CloseDescriptor();
            byte[] read = new byte[Content.Length];
            old.ReadInto(0, read);
            Assert.Equal(Content, read);
            Assert.Equal(isReplaced ? [9] : null, store.ReadAll(At("segment")));
        }

        Assert.Equal([isReplaced ? "segment" : "new"], store.FileNames(_home.Path));
    }

    [Fact]
    public void A_topic_is_deleted_while_a_slow_consumer_and_a_compaction_use_its_files()
    {
        WindowsFileStore store = new(_rules, TimeSpan.Zero);
        using TestLog test = TestLog.Open(_home.Path, makeFileStore: _ => store);
        byte[] batch = Batches.Of(new string('x', 100_000));
        Assert.Equal(ErrorCode.None, test.Append(batch).Error);
        LogSlice slice = test.Log.Read(0, int.MaxValue, long.MaxValue, atLeastOneBatch: true, isToSend: true);
        using ISegmentFile cleaned = store.OpenSegment(Path.Combine(test.LogPath, "00000000000000000000.log.cleaned"));

        test.Store.Delete(TestLog.Partition);

        Assert.Null(test.Store.Directories[0].Failure);
        Assert.EndsWith("-delete", Assert.Single(store.DirectoryNames(_home.Path)), StringComparison.Ordinal);
        Assert.Equal(batch.Length, slice.Memory.Length);
        Assert.Throws<ObjectDisposedException>(() => cleaned.Write(0, Content, []));
        slice.Lease.Dispose();
    }

    [Fact]
    public void A_call_is_retried_until_another_program_closes_the_file()
    {
        int refusals = 0;
        _rules.OpenElsewhere(At("checkpoint"));
        _rules.OnRefusal = () =>
        {
            if (++refusals == 3) _rules.CloseElsewhere();
        };

        new WindowsFileStore(_rules, TimeSpan.MaxValue).Replace(At("checkpoint"), Content, durable: false);

        Assert.Equal(3, refusals);
        Assert.Equal(Content, _rules.ReadAll(At("checkpoint")));
    }

    [Fact]
    public void A_file_that_stays_open_fails_a_change_but_not_the_removal_of_a_deleted_log()
    {
        WindowsFileStore store = new(_rules, TimeSpan.FromMilliseconds(10));
        store.CreateDirectory(At("log-0-delete"));
        _rules.OpenElsewhere(At("log-0-delete", "file"));

        Assert.Throws<StorageException>(() => store.Replace(At("log-0-delete", "file"), Content, durable: false));
        store.DeleteDirectory(At("log-0-delete"));
        Assert.True(store.DirectoryExists(At("log-0-delete")));
    }

    [Theory]
    [InlineData(0x01021997u, true, "C: /mnt/c 9p rw,aname=drvfs;path=C:,trans=fd,rfd=3,wfd=3 0 0")] // WSL 2
    [InlineData(0x01021997u, false, "none / 9p rw,trans=fd,rfdno=3,wfdno=3,aname=/,cache=fscache 0 0")] // gVisor
    [InlineData(0x53464846u, true)] // WSL 1
    [InlineData(0xFE534D42u, true)] // SMB 2
    [InlineData(NativeMapping.Ext4, false)]
    [InlineData(0x6969u, false)] // NFS
    [InlineData(0x65735546u, false)] // FUSE
    [InlineData(0u, false)]
    public void Linux_uses_the_store_only_on_a_drive_of_Windows(uint type, bool isUsed, string mounts = "") =>
        Assert.Equal(isUsed || OperatingSystem.IsWindows(), WindowsFileStore.WhereNeeded(_rules, type, () => mounts) is WindowsFileStore);

    [Fact]
    public void The_file_system_of_a_directory_is_known_before_it_is_created()
    {
        uint type = WindowsFileStore.FileSystemTypeAt(At("new", "data"));

        Assert.Equal(WindowsFileStore.FileSystemTypeAt(_home.Path), type);
        Assert.Equal(OperatingSystem.IsLinux(), type != 0);
    }

    // A default would hide the answer of the file system, such as that its sync is not reliable.
    [Fact]
    public void The_store_leaves_no_member_to_the_default_of_the_interface() => Assert.All(
        typeof(WindowsFileStore).GetInterfaceMap(typeof(IFileStore)).TargetMethods,
        static method => Assert.Equal(typeof(WindowsFileStore), method.DeclaringType));

    [Theory]
    [InlineData(13, true)] // EACCES
    [InlineData(5, false)] // EIO
    public void A_refusal_that_reaches_Linux_from_a_drive_of_Windows_is_retried(int number, bool isRetried) =>
        Assert.Equal(isRetried, FileErrors.IsInUse(new StorageException(_home.Path, "rename", new IOException("failed", number))));

    [Fact]
    public void The_name_rules_come_from_the_directory()
    {
        Assert.Equal(new TopicNameRules(IgnoresCase: true, ReservesDeviceNames: true, 249), NameProbe.RulesOf(_rules));
        Assert.Equal(97, NameProbe.RulesOf(new WindowsRulesFileStore(new LocalFileStore(_home.Path)) { NameLengthMax = 143 }).LengthMax);
        Assert.Empty(_rules.FileNames(_home.Path));

        LocalFileStore local = new(_home.Path);
        local.Write(At("file"), Content, durable: false);
        Assert.Equal(File.Exists(At("FILE")), NameProbe.RulesOf(local).IgnoresCase);
    }

    [Theory]
    [InlineData("TOPIC", "ignores case")]
    [InlineData("__Consumer_Offsets", "ignores case")]
    [InlineData("aux.orders", "device name")]
    public void A_log_whose_name_cannot_be_stored_is_refused_and_harms_no_other(string topic, string reason)
    {
        using TestLog test = TestLog.Open(_home.Path, makeFileStore: _ => new WindowsFileStore(_rules, TimeSpan.Zero));
        test.Append(Batches.Of("kept"));

        var refusal = Assert.Throws<StorageException>(() => test.Store.GetOrCreate(new(topic, 0), new Uuid(7, 7), TestLog.Config()));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Null(test.Store.Directories[0].Failure);
        Assert.Equal(TestLog.TopicId, Checkpoints.PartitionMetadata.Read(_rules, test.LogPath));
        Assert.Equal([(0, "kept")], TestLog.ReadAll(test.Log, 0));
    }

    [Fact]
    public void The_name_of_a_deleted_topic_can_be_used_in_another_case()
    {
        using TestLog test = TestLog.Open(_home.Path, makeFileStore: _ => new WindowsFileStore(_rules, TimeSpan.Zero));
        test.Append(Batches.Of("deleted"));
        test.Store.Delete(TestLog.Partition);

        Assert.Equal(0, test.Store.GetOrCreate(new("TOPIC", 0), new Uuid(7, 7), TestLog.Config()).LogEndOffset);
    }

    [Theory]
    [InlineData(0x70, true, false)] // ERROR_DISK_FULL
    [InlineData(0x27, true, false)] // ERROR_HANDLE_DISK_FULL
    [InlineData(0x50F, true, false)] // ERROR_DISK_QUOTA_EXCEEDED
    [InlineData(0x17, false, true)] // ERROR_CRC; 23 is ENFILE on Unix.
    [InlineData(0x45D, false, true)] // ERROR_IO_DEVICE
    [InlineData(0x05, false, false)] // ERROR_ACCESS_DENIED; 5 is EIO on Unix.
    [InlineData(0x1C, false, false)] // ERROR_OUT_OF_PAPER; 28 is ENOSPC on Unix.
    public void The_error_numbers_of_Windows_are_understood(int number, bool isDiskFull, bool isDeviceError)
    {
        IOException error = new("failed", unchecked((int)0x80070000) | number);

        Assert.Equal((isDiskFull, isDeviceError), (FileErrors.IsDiskFull(error), FileErrors.IsDeviceError(error)));
        Assert.False(FileErrors.IsShortage(error));
    }

    private string At(params string[] names) => Path.Combine([_home.Path, .. names]);
}
