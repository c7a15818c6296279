using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Finds out which topic names a log directory can store, by creating empty files in it. The operating system does not determine that: a
/// volume on Linux may ignore case, and one on macOS may not.
/// </summary>
internal static class NameProbe
{
    private const string FileName = ".kafka_name_probe";
    private const string DeviceFileName = "nul" + FileName;
    private const int UsualLengthMax = 255;

    // What the directory of a deleted or moving log adds to its topic: "-99999.", an id of 32 digits, and "-delete" or "-future".
    private const int SuffixLength = 46;

    /// <summary>The rules of a directory; no restrictions if no file can be created there now.</summary>
    public static TopicNameRules RulesOf(IFileStore store)
    {
        bool ignoresCase = false;
        if (!TryCreate(store, FileName, () => ignoresCase = store.FileExists(Path.Combine(store.Root, FileName.ToUpperInvariant()))))
        {
            return TopicNameRules.Unrestricted;
        }

        int lengthMax = FileNameLengthMax(store);
        return new TopicNameRules(
            ignoresCase, ReservesDeviceNames(store, ignoresCase),
            lengthMax == UsualLengthMax ? TopicName.LengthMax : lengthMax - SuffixLength);
    }

    private static int FileNameLengthMax(IFileStore store)
    {
        int accepted = FileName.Length;
        int refused = UsualLengthMax + 1;
        for (int length = UsualLengthMax; length > accepted; length = (accepted + refused) / 2)
        {
            if (TryCreate(store, FileName.PadRight(length, '_'), static () => { })) accepted = length;
            else refused = length;
        }

        return accepted;
    }

    private static bool ReservesDeviceNames(IFileStore store, bool ignoresCase)
    {
        // Windows 10 resolves such a path to the device itself. File systems that refuse these names all ignore case.
        string path = Path.Combine(store.Root, DeviceFileName);
        return Path.GetFileName(Path.GetFullPath(path)) != DeviceFileName
            || (ignoresCase && !TryCreate(store, DeviceFileName, static () => { }));
    }

    private static bool TryCreate(IFileStore store, string name, Action whileItExists)
    {
        string path = Path.Combine(store.Root, name);
        try
        {
            store.WriteFrom(path, 0, []);
            whileItExists();
            store.Delete(path);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
