using System.Globalization;
using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// .kafka_running: the record that a killed process leaves behind. It holds the broker epoch of the run, the boot and the file system, and
/// a checksum of the logs and their last segments. While all of these still match, the page cache has everything that was written, and the
/// next run may report that nothing was lost. In any doubt it does not. It also holds its own creation time, which reveals a copy.
/// </summary>
internal sealed class RunRecord(IFileStore store)
{
    public const string FileName = ".kafka_running";

    private const long NoEpoch = -1;
    private const long NoBirth = 0;

    // A whole page. To change a part of one that is not cached, the kernel would read it while a roll waits.
    private const int Length = 4096;

    private readonly Lock _gate = new();
    private readonly string _path = Path.Combine(store.Root, FileName);
    private string? _identity;
    private long _birth;
    private long _epoch = NoEpoch;
    private ulong _logs;

    /// <summary>A checksum of the open logs and their last segments.</summary>
    public ulong LogsChecksum => Volatile.Read(ref _logs);

    /// <summary>Set if a log of a copy could not be loaded. The record then only tells the next start to check the copy.</summary>
    public bool StaysCopy { get; set; }

    /// <summary>Starts the record for this run. Its place is only the boot where the kernel cannot distinguish mounts.</summary>
    public void Begin(long epoch)
    {
        if (StaysCopy)
        {
            Forget();
            return;
        }

        lock (_gate)
        {
            store.WriteFrom(_path, 0, default);
            _identity = store.IdentitiesOf(_path).FirstOrDefault() ?? FileIdentity.ReadBootId();
            _birth = store.BirthOf(_path) ?? NoBirth;
            _epoch = epoch;
            Write();
        }
    }

    /// <summary>
    /// Updates the checksum when a log's last segment changes. <paramref name="before"/> and <paramref name="after"/> are -1 for no
    /// segment.
    /// </summary>
    public void LogChanged(TopicPartition log, long before, long after)
    {
        if (log == MetadataTopic.Partition) return;

        lock (_gate)
        {
            _logs += MarkOf(log, after) - MarkOf(log, before);
            if (_epoch == NoEpoch) return;
            try
            {
                Write();
            }
            catch (IOException)
            {
                // The stale record no longer matches the logs, so the next run does not trust it.
            }
        }
    }

    /// <summary>Stops updating the record, because closing logs does not change them.</summary>
    public void Stop()
    {
        lock (_gate) _epoch = NoEpoch;
    }

    /// <summary>Discards the record, because data may be lost or the shutdown was clean.</summary>
    public void Forget()
    {
        Stop();
        if (StaysCopy) MarkAsCopy(store);
        else if (store.FileExists(_path)) store.Delete(_path);
    }

    /// <summary>As <see cref="Forget"/>, on a device that may have failed.</summary>
    public void ForgetFailed()
    {
        try
        {
            Forget();
        }
        catch (IOException)
        {
            // A file system that refuses this must be remounted, and the record is invalid on a new mount.
        }
    }

    /// <summary>The record of the previous run; null unless only its process has ended since.</summary>
    public static (long Epoch, ulong Logs)? ReadOfThisMount(IFileStore store) => Read<(long, ulong)>(store, (path, root) =>
    {
        string? place = root.GetProperty("place").GetString();
        return store.IdentitiesOf(path).Contains(place)
            ? (root.GetProperty("brokerEpoch").GetInt64(), root.GetProperty("logs").GetUInt64()) : null;
    });

    /// <summary>
    /// After an unclean shutdown: whether more than the process is known to have ended. That includes a record which is lost or a copy.
    /// Only Linux can tell.
    /// </summary>
    public static bool ShowsLossOfPageCache(IFileStore store) => OperatingSystem.IsLinux() && (IsCopy(store) || Read<bool>(
        store, (path, root) => FileIdentity.HasLeftPageCache(
            root.GetProperty("place").GetString() ?? "", store.IdentitiesOf(path), FileIdentity.ReadBootId())) != false);

    /// <summary>Whether the record is another file than the one that its run wrote.</summary>
    public static bool IsCopy(IFileStore store) => Read<bool>(store, (path, root) =>
        root.GetProperty("birth").GetInt64() is not NoBirth and var birth && store.BirthOf(path) != birth) == true;

    /// <summary>Leaves a record that <see cref="IsCopy"/> recognizes. It needs no room on the disk if there is one already.</summary>
    public static void MarkAsCopy(IFileStore store)
    {
        if (!IsCopy(store)) store.Write(Path.Combine(store.Root, FileName), """{"birth":-1}"""u8, durable: true);
    }

    private static T? Read<T>(IFileStore store, Func<string, JsonElement, T?> select)
        where T : struct
    {
        string path = Path.Combine(store.Root, FileName);
        if (store.ReadAll(path) is not { } content) return null;

        try
        {
            using JsonDocument document = JsonDocument.Parse(content);
            return select(path, document.RootElement);
        }
        catch (Exception torn) when (torn is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    // One call writes it, so that a process that is killed leaves the old text or the new.
    private void Write()
    {
        string text = string.Create(
            CultureInfo.InvariantCulture,
            $"{{\"version\":0,\"brokerEpoch\":{_epoch},\"place\":\"{_identity}\",\"logs\":{_logs},\"birth\":{_birth}}}");
        store.WriteFrom(_path, 0, Encoding.UTF8.GetBytes(text.PadRight(Length)));
    }

    // The sum of these does not depend on the order in which logs change.
    private static ulong MarkOf(TopicPartition log, long lastSegment)
    {
        if (lastSegment < 0) return 0;

        ulong hash = 14695981039346656037;
        foreach (byte candidate in Encoding.UTF8.GetBytes($"{log} {lastSegment}")) hash = (hash ^ candidate) * 1099511628211;
        return hash;
    }
}
