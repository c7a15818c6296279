namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// No space for an allocation. This is not a disk failure: the operation is refused, and works again once there is space.
/// </summary>
public sealed class DiskFullException(string path) : IOException($"No space left on device for {path}");
