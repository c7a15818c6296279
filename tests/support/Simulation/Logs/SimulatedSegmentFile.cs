using KafkaCompatBroker.Storage.Files;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>The data file of a segment. While idle it has no descriptor, and it is reopened by name.</summary>
internal sealed class SimulatedSegmentFile(SimulatedDisk disk, string path) : ISegmentFile
{
    private DiskFile? _file;
    private bool _isClosed;

    public string Path { get; private set; } = path;

    public int FileLength => Opened().Length;

    public void Write(int position, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest)
    {
        disk.BeforeWrite?.Invoke(Path);
        DiskFile file = Opened();
        disk.Change(Path, DiskCall.Allocate);
        file.Write(position, head, disk.Now());
        try
        {
            disk.Change(Path, DiskCall.Allocate);
        }
        catch (IOException)
        {
            // Like the real file: a failed append must not leave a partial batch after the end.
            file.Truncate(position, disk.Now());
            throw;
        }

        file.Write(position + head.Length, rest, disk.Now());
    }

    public int ReadInto(int position, Span<byte> destination)
    {
        if (_isClosed) return 0;
        disk.Failures.Before(DiskCall.Read, Path);
        ReadOnlySpan<byte> bytes = Opened().Read(position, destination.Length).Span;
        bytes.CopyTo(destination);
        return bytes.Length;
    }

    public bool TryReadCached(int position, Span<byte> destination) =>
        IsCached(position, destination.Length) && ReadInto(position, destination) == destination.Length;

    public MappedBytes? TryMap(int position, int length, MappedContent content) => null;

    // Any rule will do that sends some reads each way and draws no random number.
    public bool IsCached(int position, int length) => (position + length) % 3 != 0;

    public bool TryHold(out SafeFileHandle file, out SegmentLease lease) =>
        throw new NotSupportedException("Nothing is sent from a disk in memory.");

    public void Flush()
    {
        DiskFile file = Opened();
        disk.BeforeSync?.Invoke(Path);
        disk.Change(Path);
        if (disk.FailsToSync) throw new IOException("Input/output error");
        file.Sync();
    }

    public void Truncate(int length)
    {
        DiskFile file = Opened();
        if (length >= file.Length) return;
        disk.Change(Path);
        file.Truncate(length, disk.Now());
    }

    public void CloseDescriptor()
    {
        if (_file is not null) disk.Close(_file);
        _file = null;
    }

    public void Move(string path, Action rename)
    {
        rename();
        Path = path;
    }

    public void Dispose()
    {
        CloseDescriptor();
        _isClosed = true;
    }

    private DiskFile Opened()
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        return _file ??= disk.Open(Path);
    }
}
