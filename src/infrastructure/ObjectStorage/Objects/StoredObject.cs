namespace KafkaCompatBroker.ObjectStorage.Objects;

/// <summary>An entry of a listing. <paramref name="ModifiedMs"/> is in Unix milliseconds, by the store's clock.</summary>
public readonly record struct StoredObject(string Key, long SizeBytes, long ModifiedMs, bool IsArchived = false);
