using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Formatting;

/// <summary>A log directory as found: formatted, empty, or with a problem.</summary>
/// <param name="Path">The directory, an entry of log.dirs.</param>
/// <param name="Meta">Its identity, null when it is not formatted or cannot be read.</param>
/// <param name="Problem">Why it cannot be read, null when it can.</param>
public sealed record DirectoryState(string Path, MetaProperties? Meta, string? Problem)
{
    /// <summary>Whether meta.properties is malformed. That stops a start, whereas a directory that fails goes offline.</summary>
    public bool IsInvalid { get; private init; }

    /// <summary>Whether it is known to lack meta.properties. One that cannot be read may well have it.</summary>
    public bool IsUnformatted => Meta is null && Problem is null;

    public static DirectoryState Read(string path)
    {
        if (File.Exists(path)) return new DirectoryState(path, null, $"{path} is not a directory.");
        try
        {
            return new DirectoryState(path, MetaProperties.Read(new LocalFileStore(path)), null);
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            string problem = (failure is StorageException { InnerException: { } cause } ? cause : failure).Message;
            return new DirectoryState(path, null, problem) { IsInvalid = failure is InvalidDataException };
        }
    }
}
