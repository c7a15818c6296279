namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>The files of a disk at one moment.</summary>
internal sealed class DiskSnapshot(SimulatedDisk disk)
{
    private readonly (string Name, byte[] Bytes)[] _files =
    [
        .. from directory in Directories(disk).Append(disk.Root)
           from file in Files(disk, directory)
           select (file, disk.ReadAll(file)!),
    ];

    /// <param name="onlyLogs">Whether the files beside the directories of the logs stay as they are now.</param>
    public bool Restore(bool onlyLogs = false) => disk.TrySyncAfter(() =>
    {
        foreach (string directory in Directories(disk)) disk.DeleteDirectory(directory);
        foreach (string file in onlyLogs ? [] : Files(disk, disk.Root)) disk.Delete(file);
        foreach ((string name, byte[] bytes) in _files.Where(file => !onlyLogs || Path.GetDirectoryName(file.Name) != disk.Root))
        {
            disk.CreateDirectory(Path.GetDirectoryName(name)!);
            disk.Write(name, bytes, durable: false);
        }
    });

    private static IEnumerable<string> Directories(SimulatedDisk disk) =>
        disk.DirectoryNames(disk.Root).Select(name => Path.Combine(disk.Root, name));

    private static IEnumerable<string> Files(SimulatedDisk disk, string directory) =>
        disk.FileNames(directory).Select(name => Path.Combine(directory, name));
}
