using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Keeping;

/// <summary>
/// The log start offset of a stray log, as the name of an empty file. The checkpoints have only logs in service, so a log that is taken
/// back or restored would otherwise serve the records that DeleteRecords has deleted. Loading a log deletes the file, in Apache
/// Kafka too.
/// </summary>
internal static class StrayStart
{
    private const string Suffix = ".start" + SegmentName.DeletedSuffix;

    /// <exception cref="DiskFullException">There is no room for the name.</exception>
    public static void Write(IFileStore store, string directory, long offset) =>
        store.WriteFrom(Path.Combine(directory, SegmentName.Of(offset, Suffix)), 0, []);

    public static long Read(IFileStore store, string directory) =>
        SegmentName.OffsetsIn(store.FileNames(directory), Suffix).LastOrDefault();
}
