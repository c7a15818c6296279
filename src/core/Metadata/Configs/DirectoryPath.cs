namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>Normalizes directory paths from the configuration, so that different spellings of one path compare equal.</summary>
public static class DirectoryPath
{
    /// <summary>The absolute path without a slash at its end.</summary>
    public static string Of(string text) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(text));
}
