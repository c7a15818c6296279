namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>The commands and options that completion.sh offers.</summary>
public static class TabCompletion
{
    /// <param name="program">The outline of <c>kafka-broker</c> itself.</param>
    /// <param name="before">The complete words after the program's name.</param>
    /// <param name="begun">The word at the cursor.</param>
    /// <returns>Nothing where a value or an operand belongs, so that the shell offers files.</returns>
    public static IEnumerable<string> Choices(CommandOutline program, IEnumerable<string> before, string begun)
    {
        CommandOutline current = program;
        bool isValue = false;
        foreach (string word in before)
        {
            if (isValue || word.StartsWith('-'))
            {
                isValue = !isValue && TakesValue(current, word);
            }
            else if (current.Subcommands.Count > 0)
            {
                if (current.Subcommands.FirstOrDefault(command => command.Name == word).Outline is not { } next) return [];
                current = next;
            }
        }

        IEnumerable<string> choices = begun.StartsWith('-') ? current.Options.Select(static option => $"--{option.Name}")
            : isValue ? [] : current.Subcommands.Select(static command => command.Name);
        return choices.Where(choice => choice.StartsWith(begun, StringComparison.Ordinal)).Distinct().Order(StringComparer.Ordinal);
    }

    // An option may come before the subcommand that has it.
    private static bool TakesValue(CommandOutline outline, string word) =>
        outline.Options.Any(option => word == $"--{option.Name}" && !option.MayLackValue)
        || outline.Subcommands.Any(command => TakesValue(command.Outline, word));
}
