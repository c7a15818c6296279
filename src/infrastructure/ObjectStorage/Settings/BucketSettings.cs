using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.ObjectStorage.Settings;

/// <summary>A store that is reached by HTTP. Not a record, which would print its secrets.</summary>
public abstract class BucketSettings
{
    private int _partBytes;

    private protected BucketSettings(int partBytes) => _partBytes = partBytes;

    /// <summary>Larger objects are uploaded in parts of this size.</summary>
    public int PartBytes { get => _partBytes; init => _partBytes = value; }

    /// <summary>For a request with its retries.</summary>
    public TimeSpan? CallTimeout { get; init; }

    public TimeSpan? AttemptTimeout { get; init; }

    /// <summary>How long a request may go without a byte moving, unless <see cref="AttemptTimeout"/> is longer.</summary>
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The smallest parts, and what to do if an upload in parts fails. Null if no object is uploaded in parts.</summary>
    internal abstract (int Bytes, string Advice)? ProbedParts { get; }

    /// <summary>The same with the smallest parts, so that a small object tries an upload in parts.</summary>
    internal BucketSettings WithSmallestParts()
    {
        var copy = (BucketSettings)MemberwiseClone();
        copy._partBytes = ProbedParts?.Bytes ?? _partBytes;
        return copy;
    }

    /// <summary>Reads storage.* properties that stand alone, outside the properties of a node.</summary>
    private protected static T ReadAll<T>(IReadOnlyDictionary<string, string> storage, string kind, Func<StoreProperties, T> read)
    {
        StoreProperties properties = new(storage, "");
        T settings = read(properties);
        if (properties.Unread is not [var name, ..]) return settings;

        // A secret on a line of its own is read as a name.
        bool isName = name.Contains('.') && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-');
        throw new BrokerConfigException(
            isName ? $"{name}: {kind} has no such property." : "A line is no property of the store. Put each value after its name.");
    }
}
