namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>A command line that makes no sense, or asks for help: the message, then the options, on standard error.</summary>
internal sealed class UsageException(OptionTable options, string message) : Exception(message)
{
    public OptionTable Options { get; } = options;

    /// <summary>Whether only a value cannot be read. Some tools tell that as a failure of their work.</summary>
    public bool IsAboutValue { get; init; }
}

/// <summary>--version was asked for.</summary>
internal sealed class VersionWantedException : Exception;
