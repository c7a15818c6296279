namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>An invalid command line, or a request for help. It is printed on standard error.</summary>
internal sealed class UsageException(OptionTable? options, string message) : Exception(message)
{
    /// <summary>Without the options: they would not help, or the caller prints its own usage.</summary>
    public UsageException(string message) : this(null, message) { }

    /// <summary>Whether only a value cannot be parsed. Some tools report that as a failed command, without the usage.</summary>
    public bool IsAboutValue { get; init; }

    /// <summary>Whether the options were asked for.</summary>
    public bool IsHelp { get; init; }

    /// <summary>The subcommand whose help explains the mistake; empty for the tool's own help, and null if none does.</summary>
    public string? Subcommand { get; init; } = options?.Subcommand;

    /// <summary>The line that stands in for the options of a command, such as "nodes drain".</summary>
    public static string HelpPointer(string command) => $"For the options, run: kafka-broker {command.TrimEnd()} --help";

    /// <summary>Under Apache Kafka's name, every message is followed by all options, which push it off a small screen.</summary>
    public void Print(ToolContext context, string tool, string[] arguments)
    {
        context.Out.Flush();
        context.Error.WriteLine(Message);
        if (IsHelp || arguments is [] || context.RequiresServer) context.Error.Write(options?.Help(context));
        else if (Subcommand is not null) context.Error.WriteLine(HelpPointer($"{tool} {Subcommand}"));
    }
}

/// <summary>--version was given.</summary>
internal sealed class VersionWantedException : Exception;
