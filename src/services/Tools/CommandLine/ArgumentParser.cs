using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>
/// The syntax of Kafka's argparse4j tools. Accepts `--name VALUE`, `--name=VALUE`, `-n VALUE`, `-nVALUE`, `-n=VALUE`, several letters after
/// one dash, and unambiguous prefixes of long names.
/// </summary>
internal static class ArgumentParser
{
    /// <returns>Null if -h or --help was given; all other options are ignored then.</returns>
    /// <exception cref="UsageException">An option is unknown, lacks its value, is missing, or excludes another one.</exception>
    public static GivenOptions? Parse(IReadOnlyList<string> words, IReadOnlyList<Option> options)
    {
        List<KeyValuePair<string, string?>> given = [];
        for (var i = 0; i < words.Count; i++)
        {
            var word = words[i];
            if (word is "-h" or "--help") return null;
            var (option, attached) = Find(word, options);
            while (option.Value is null && attached is [not '=', ..] && word[1] != '-')
            {
                Add(option, null);
                (option, attached) = Find($"-{attached}", options);
            }

            if (word[1] != '-' && attached is ['=', .. var rest]) attached = rest;
            if (option.Value is null)
            {
                if (attached is not null) throw new UsageException($"argument {option.Label}: ignored explicit argument '{attached}'");
                Add(option, null);
                continue;
            }

            if (attached is null && (i + 1 >= words.Count || NamesOption(words[i + 1], options)))
            {
                throw new UsageException($"argument {option.Label}: expected one argument");
            }

            Add(option, attached ?? words[++i]);
        }
        if (options.FirstOrDefault(option => option.IsRequired && !Has(option)) is { } missing)
        {
            throw new UsageException($"argument {missing.Label} is required");
        }

        return new(table: null, given);

        bool Has(Option option) => given.Exists(each => each.Key == option.Name);

        void Add(Option option, string? value)
        {
            var rival = option.ExclusiveGroup is null ? null
                : options.FirstOrDefault(other => other != option && other.ExclusiveGroup == option.ExclusiveGroup && Has(other));
            if (rival is not null) throw new UsageException($"argument {option.Label}: not allowed with argument {rival.Label}");
            given.Add(new(option.Name, value));
        }
    }

    // Other words that begin with a dash are values: negative numbers, and some ids.
    private static bool NamesOption(string word, IReadOnlyList<Option> options) =>
        options.Any(option => word.Split('=')[0] == $"--{option.Name}" || word == $"-{option.Letter}");

    private static (Option Option, string? Attached) Find(string word, IReadOnlyList<Option> options)
    {
        if (word.StartsWith("--", StringComparison.Ordinal))
        {
            var equals = word.IndexOf('=', StringComparison.Ordinal);
            var name = equals < 0 ? word[2..] : word[2..equals];
            var attached = equals < 0 ? null : word[(equals + 1)..];
            if (options.FirstOrDefault(option => option.Name == name) is { } exact) return (exact, attached);
            Option[] begun = [.. options.Where(option => name.Length > 0 && option.Name.StartsWith(name, StringComparison.Ordinal))];
            if (begun.Length == 1) return (begun[0], attached);
            if (begun.Length > 1)
            {
                throw new UsageException(
                    $"ambiguous option: --{name} could match {string.Join(", ", begun.Select(option => "--" + option.Name))}");
            }
        }
        else if (word.Length >= 2 && word[0] == '-' && options.FirstOrDefault(option => option.Letter == word[1]) is { } option)
        {
            return (option, word.Length == 2 ? null : word[2..]);
        }

        string hint = Spelling.Hint(word.TrimStart('-').Split('=')[0], options.Select(static option => option.Name), "--");
        throw new UsageException($"unrecognized arguments: '{word}'{hint}");
    }
}
