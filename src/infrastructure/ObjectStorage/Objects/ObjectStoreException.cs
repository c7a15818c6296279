namespace KafkaCompatBroker.ObjectStorage.Objects;

/// <summary>Why a call to an object store failed.</summary>
public enum ObjectStoreError
{
    /// <summary>The store is slow, down or overloaded.</summary>
    Retriable,

    /// <summary>The store works, and the object does not exist.</summary>
    NotFound,

    /// <summary>An operator has to act: wrong credentials, no permission, no such bucket or directory, or an unsupported format.</summary>
    Refused,

    /// <summary>The object is too short, too long or malformed.</summary>
    Corrupt,
}

/// <summary>A failed call to an object store. The message holds no secret and can be logged.</summary>
public sealed class ObjectStoreException(ObjectStoreError error, string message) : IOException(message)
{
    public ObjectStoreError Error { get; } = error;

    /// <summary>Whether the store did not respond in time.</summary>
    public bool IsTimeout { get; init; }

    /// <summary>Whether the object was not found because its newest version is a delete marker.</summary>
    public bool HasDeleteMarker { get; init; }

    /// <summary>Whether the object was not found, and Azure keeps it as a soft-deleted blob or as a previous version.</summary>
    public bool IsSoftDeleted { get; init; }

    public static ObjectStoreException TooLarge(string key, long length, int bytesMax) =>
        new(ObjectStoreError.Corrupt, $"The object {key} has {length} bytes; at most {bytesMax} are expected.");

    internal static ObjectStoreException TooShort(string key, long length) =>
        new(ObjectStoreError.Corrupt, $"The object {key} is too short: it has at most {length} bytes.");
}
