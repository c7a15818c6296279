namespace KafkaCompatBroker.Broker.Logging;

/// <summary>
/// A log file that is rolled by size. A full file becomes NAME.1, the one before it NAME.2, and the oldest is deleted. The file is opened
/// for each write, so logrotate and cleanup jobs may move, truncate or delete it at any time. For one thread.
/// </summary>
/// <param name="path">Its directory is created when it is missing.</param>
/// <param name="fileBytes">The size at which the file is rolled.</param>
/// <param name="rolledFiles">How many rolled files are kept.</param>
public class RollingFile(string path, long fileBytes, int rolledFiles)
{
    private readonly string _path = Path.GetFullPath(path);

    /// <summary>Whether only the owner and the group may read new files. On Windows they inherit the rights of the directory.</summary>
    public bool IsHiddenFromOthers { get; init; }

    /// <summary>Whether this process has written to the file.</summary>
    public bool HasLines { get; private set; }

    /// <summary>Appends whole lines. A failure loses them but never stops the node.</summary>
    /// <returns>What went wrong; null if they are written.</returns>
    public string? Append(ReadOnlySpan<byte> lines)
    {
        try
        {
            FileInfo present = new(_path);
            if (!present.Exists) present.Directory!.Create();
            else if (present.Length > 0 && present.Length + lines.Length > fileBytes) Roll();
            using FileStream file = Open();
            Write(file, lines);
            HasLines = true;
            return null;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            return $"Cannot write {_path}: {cause.Message}";
        }
    }

    private static void Write(FileStream file, ReadOnlySpan<byte> lines)
    {
        long length = file.CanSeek ? file.Length : 0;
        try
        {
            file.Write(lines);
        }
        catch (IOException) when (file.CanSeek && file.Length > length)
        {
            // A full disk has taken a part of a line, which would run into the next one.
            file.SetLength(length);
            throw;
        }
    }

    private FileStream Open()
    {
        FileStreamOptions options =
            new() { Mode = FileMode.Append, Access = FileAccess.Write, Share = FileShare.ReadWrite | FileShare.Delete, BufferSize = 0 };
        if (IsHiddenFromOthers && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        }

        return new(_path, options);
    }

    private void Roll()
    {
        for (int number = rolledFiles - 1; number > 0; number--)
        {
            if (File.Exists($"{_path}.{number}")) File.Move($"{_path}.{number}", $"{_path}.{number + 1}", overwrite: true);
        }

        File.Move(_path, $"{_path}.1", overwrite: true);
    }
}
