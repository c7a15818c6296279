namespace KafkaCompatBroker.Storage.Files;

/// <summary>A file was removed or cut from outside, and a write would have left a hole in it. Nothing was written.</summary>
internal sealed class ShortFileException(string path) : IOException($"{path} is missing, or shorter than what was written to it.");
