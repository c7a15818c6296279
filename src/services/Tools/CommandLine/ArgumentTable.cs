namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>
/// Options in the style of Kafka's argparse4j tools, for a tool or a subcommand: help goes to standard output and names may be abbreviated.
/// </summary>
/// <param name="program">The name in messages.</param>
/// <param name="about">What it does.</param>
internal sealed class ArgumentTable(string program, string about, params Option[] options) : ICommandTable
{
    /// <summary>Options that accept several values in a row.</summary>
    public IReadOnlyList<string> Lists { get; init; } = [];

    /// <summary>Whether an empty command line prints the help, with exit code 0.</summary>
    public bool HelpsWithoutWords { get; init; } = true;

    public int HelpExitCode { get; init; } = 1;

    public CommandOutline Outline => CommandOutline.Of(options);

    public int Run(ToolContext context, string[] words, Func<ToolContext, GivenOptions, int> run)
    {
        Option[] offered = [.. options.Select(option => option.In(context))];
        string usage = $"usage: {program} [-h] {string.Join(' ', offered.Select(static option => option.Synopsis))}";
        try
        {
            GivenOptions? given = ArgumentParser.Parse(words is [] && HelpsWithoutWords ? ["--help"] : Repeated(words), offered);
            if (given is not null) return run(context, given);
            context.Out.WriteLine($"{usage}\n\n{about}\n\n  -h, --help");
            foreach (Option option in offered) context.Out.WriteLine($"  --{option.Name,-28} {option.Help}");
            return words.Length == 0 ? 0 : HelpExitCode;
        }
        catch (UsageException failure)
        {
            (string tool, string subcommand) = program.Split(' ') is [var first, var second] ? (first, second) : (program, "");
            string message = $"{tool}: error: {failure.Message}";
            bool isBareCall = words is [] && subcommand == "";
            if (!context.RequiresServer && !isBareCall) throw new UsageException(message) { Subcommand = subcommand };
            context.Out.Flush();
            context.Error.WriteLine(usage);
            context.Error.WriteLine(message);
            return 1;
        }
    }

    /// <summary>Puts the option before each of its values.</summary>
    private List<string> Repeated(string[] words)
    {
        List<string> result = [];
        string? list = null;
        foreach (string word in words)
        {
            if (word.StartsWith('-'))
            {
                list = Lists.FirstOrDefault(name => word == "--" + name);
                if (list is null) result.Add(word);
                continue;
            }

            if (list is not null) result.Add("--" + list);
            result.Add(word);
        }

        return result;
    }
}
