namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>An invalid command line, or a request for help. The message and the options are printed on standard error.</summary>
internal sealed class UsageException(OptionTable? options, string message) : Exception(message)
{
    /// <summary>Without the options: they would not help, or the caller prints its own usage.</summary>
    public UsageException(string message) : this(null, message) { }

    /// <summary>Whether only a value cannot be parsed. Some tools report that as a failed command, without the usage.</summary>
    public bool IsAboutValue { get; init; }

    public string Help(ToolContext context) => options?.Help(context) ?? "";
}

/// <summary>--version was given.</summary>
internal sealed class VersionWantedException : Exception;
