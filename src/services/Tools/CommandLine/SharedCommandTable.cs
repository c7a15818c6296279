namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>A tool of Apache Kafka whose name also has commands of our own. Each kind keeps its parser.</summary>
internal sealed class SharedCommandTable(SubcommandTable ofKafka, CommandGroup own) : ICommandTable
{
    public CommandOutline Outline => ofKafka.Outline with { Subcommands = [.. own.Outline.Subcommands, .. ofKafka.Outline.Subcommands] };

    public int Run(ToolContext context, string[] arguments)
    {
        // The value of an option or an operand may be the name of a command of the other kind.
        bool isOwn = own.Names.Contains(arguments.FirstOrDefault())
            || (own.Has(arguments) && !ofKafka.Outline.Subcommands.Any(command => arguments.Contains(command.Name)));
        if (isOwn) return own.Run(context, arguments);
        int exitCode = ofKafka.Run(context, arguments, own.Names);
        if (arguments is ["--help" or "-h"]) context.Out.WriteLine($"\n{own.Summary}");
        return exitCode;
    }
}
