using System.Diagnostics;
using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// A file system on a loop device that can be frozen, or lose power: what was not synced is gone when it comes back.
/// Needs the right to mount.
/// </summary>
public sealed partial class PowerCutDisk : IDisposable
{
    // EXT4_IOC_SHUTDOWN, without flushing the journal.
    private const uint Shutdown = 0x8004587D;
    private const uint NoLogFlush = 2;

    // FIFREEZE and FITHAW.
    private const uint FreezeRequest = 0xC0045877;
    private const uint ThawRequest = 0xC0045878;

    private string _image;

    public PowerCutDisk(string fileSystem = "ext4", int sizeMiB = 64)
    {
        _image = Path.GetTempFileName();
        Directory = System.IO.Directory.CreateTempSubdirectory("power-cut-").FullName;
        using (FileStream file = File.OpenWrite(_image)) file.SetLength(sizeMiB * 1024L * 1024);
        if (Run($"mkfs.{fileSystem}", "-q", _image) != 0 || Run("mount", "-o", "loop", _image, Directory) != 0)
        {
            throw new InvalidOperationException("There is no loop device.");
        }
    }

    /// <summary>The reason why such a disk is not available here, or null.</summary>
    public static string? Impossible { get; } = CanMount("ext4", 64) ? null : "loop devices cannot be mounted here";

    /// <summary>Where it is mounted.</summary>
    public string Directory { get; }

    /// <summary>Cuts the power; processes with open files get errors from now on.</summary>
    public void CutPower() => Send(Shutdown, NoLogFlush);

    /// <summary>Makes every write hang until the result is disposed. A process that hangs so cannot be killed.</summary>
    public IDisposable Freeze()
    {
        Send(FreezeRequest, 0);
        return new Frozen(this);
    }

    /// <summary>Restores the disk after the processes that used it have ended.</summary>
    public void Restore()
    {
        // Restores a copy of the image: a process that was started meanwhile may hold the files, or the mount in its own namespace, and
        // while it does the same image would still be shut down.
        Run("umount", "-l", Directory);
        string dead = _image;
        _image = Path.GetTempFileName();
        File.Copy(dead, _image, overwrite: true);
        File.Delete(dead);

        if (Run("mount", "-o", "loop", _image, Directory) != 0) throw new IOException("The file system does not come back.");
    }

    public void Dispose()
    {
        Run("umount", "-l", Directory);
        System.IO.Directory.Delete(Directory);
        File.Delete(_image);
    }

    private void Send(uint request, uint argument)
    {
        int directory = Open(Directory, 0);
        int result = Control(directory, request, ref argument);
        _ = Close(directory);
        if (result != 0) throw new IOException($"The file system refuses request {request:X}.");
    }

    public static bool CanMount(string fileSystem, int sizeMiB)
    {
        try
        {
            using PowerCutDisk disk = new(fileSystem, sizeMiB);
            return true;
        }
        catch (Exception cause) when (cause is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }

    private static int Run(string program, params string[] arguments)
    {
        using Process process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        process.WaitForExit();
        return process.ExitCode;
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Control(int descriptor, nuint request, ref uint argument);

    private sealed class Frozen(PowerCutDisk disk) : IDisposable
    {
        public void Dispose() => disk.Send(ThawRequest, 0);
    }
}
