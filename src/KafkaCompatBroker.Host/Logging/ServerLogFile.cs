namespace KafkaCompatBroker.Host.Logging;

/// <summary>
/// server.log in the directory that LOG_DIR names. A full file becomes server.log.1, the one before it server.log.2, and the oldest is
/// deleted. The file is opened for each write, so logrotate and cleanup jobs may move, truncate or delete it at any time. For one thread.
/// </summary>
/// <param name="directory">Created when it is missing.</param>
/// <param name="fileBytes">The size at which the file is rolled.</param>
/// <param name="rolledFiles">How many rolled files are kept.</param>
internal sealed class ServerLogFile(string directory, long fileBytes = 100 * 1024 * 1024, int rolledFiles = 9)
{
    private readonly string _path = Path.GetFullPath(Path.Combine(directory, "server.log"));
    private bool _isFailing;

    /// <summary>Whether this process has written to the file.</summary>
    public bool HasLines { get; private set; }

    /// <summary>Null when the variable is not set.</summary>
    public static ServerLogFile? In(string? directory) => string.IsNullOrEmpty(directory) ? null : new(directory);

    /// <summary>Appends whole lines. A failure loses them but never stops the node.</summary>
    /// <returns>What went wrong, for the first of a run of failures; otherwise null.</returns>
    public string? Append(ReadOnlySpan<byte> lines)
    {
        try
        {
            FileInfo present = new(_path);
            if (!present.Exists) present.Directory!.Create();
            else if (present.Length > 0 && present.Length + lines.Length > fileBytes) Roll();
            using FileStream file = new(_path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            file.Write(lines);
            (HasLines, _isFailing) = (true, false);
            return null;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            if (_isFailing) return null;
            _isFailing = true;
            return $"Cannot write {_path}: {cause.Message}";
        }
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
