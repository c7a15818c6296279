using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>Reads a file from the device itself (O_DIRECT): the page cache neither hides damage nor loses what clients need.</summary>
internal sealed unsafe class UncachedFile : IDisposable
{
    private const int BlockBytes = 4096;
    private const int BufferBytes = (1024 * 1024) + BlockBytes;

    private readonly SafeFileHandle _file;
    private byte* _buffer = (byte*)NativeMemory.AlignedAlloc(BufferBytes, BlockBytes);

    private UncachedFile(SafeFileHandle file) => _file = file;

    private static int? DirectFlag => !OperatingSystem.IsLinux() ? null : RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 0x4000,
        Architecture.Arm64 => 0x10000,
        _ => null,
    };

    /// <summary>Null when the file is gone, or when the system or the file system has no direct reads.</summary>
    public static UncachedFile? TryOpen(string path)
    {
        if (DirectFlag is not { } direct) return null;

        SafeFileHandle file;
        try
        {
            file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            return null;
        }

        var opened = new UncachedFile(file);
        if (NativeFile.TrySetStatusFlags(file, direct) && opened.AcceptsDirectReads()) return opened;

        opened.Dispose();
        return null;
    }

    /// <summary>Copies bytes out; returns fewer at the end of the file.</summary>
    public int ReadInto(int position, Span<byte> destination)
    {
        int done = 0;
        while (done < destination.Length)
        {
            int skipped = (position + done) % BlockBytes;
            int wanted = Math.Min(destination.Length - done, BufferBytes - skipped);
            var blocks = new Span<byte>(_buffer, (skipped + wanted + BlockBytes - 1) / BlockBytes * BlockBytes);
            int count = Math.Clamp(RandomAccess.Read(_file, blocks, position + done - skipped) - skipped, 0, wanted);
            blocks.Slice(skipped, count).CopyTo(destination[done..]);
            done += count;
            if (count < wanted) break;
        }

        return done;
    }

    /// <summary>Drops the cached pages of the file, so that ordinary reads see what the device has.</summary>
    public void DropCachedPages() => PageCache.Evict(_file);

    public void Dispose()
    {
        _file.Dispose();
        NativeMemory.AlignedFree(_buffer);
        _buffer = null;
    }

    // Some file systems take the flag and refuse the read, or need larger blocks.
    private bool AcceptsDirectReads()
    {
        try
        {
            _ = RandomAccess.Read(_file, new Span<byte>(_buffer, BlockBytes), 0);
            return true;
        }
        catch (Exception cause) when (cause is IOException or ArgumentException)
        {
            return false;
        }
    }
}
