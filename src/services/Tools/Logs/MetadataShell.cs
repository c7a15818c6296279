using System.IO.Enumeration;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>The commands of kafka-metadata-shell. Paths may be relative and have the wildcards * and ?.</summary>
internal sealed class MetadataShell(TextWriter output, ShellNode root)
{
    private static readonly (string Name, string Help)[] Commands =
    [
        ("cat", "Shows the text of files."), ("cd", "Goes to a directory."), ("exit", "Ends the shell."),
        ("find", "Names everything below paths."), ("help", "Lists the commands."), ("history", "Shows what was typed."),
        ("ls", "Lists directories."), ("man", "Says what a command does."), ("pwd", "Names the directory."),
        ("tree", "Shows everything below paths."),
    ];

    // From the root down to the working directory.
    private ShellNode[] _here = [root];

    public void RunInteractive(TextReader input)
    {
        output.WriteLine("Loading...\nStarting...\n[ Kafka Metadata Shell ]");
        List<string> history = [];
        while (true)
        {
            output.Write(">> ");
            output.Flush();
            string line = input.ReadLine() ?? "exit";
            string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries).ToArray(static word => word.Trim('"', '\''));
            if (words.Length == 0) continue;
            history.Add(line);
            switch (words[0])
            {
                case "exit": return;
                case "pwd": output.WriteLine("/" + string.Join('/', _here.Skip(1).Select(static node => node.Name))); break;
                case "cd": GoTo(words.ElementAtOrDefault(1) ?? "/"); break;
                case "history": Print(history.Select(static (typed, i) => $"{i,5}  {typed}")); break;
                case "help" or "man": Explain(words.ElementAtOrDefault(1)); break;
                default: Run(words); break;
            }
        }
    }

    /// <summary>One of the commands that need no prompt.</summary>
    public void Run(string[] words)
    {
        string[] paths = words.Length > 1 ? words[1..] : ["."];
        Print(words[0] switch
        {
            "ls" => List([.. paths.SelectMany(path => Existing(words[0], path))]),
            "cat" => Each((path, node) => [node.Text ?? $"cat: {path}: Is a directory"]),
            "find" => Each(Find),
            "tree" => Each(static (_, node) => Tree(node, "")),
            _ => [$"invalid choice: '{words[0]}' (choose from 'cat', 'find', 'ls', 'tree')"],
        });

        IEnumerable<string> Each(Func<string, ShellNode, IEnumerable<string>> lines) =>
            paths.SelectMany(path => Existing(words[0], path).SelectMany(node => lines(path, node)));
    }

    private static List<string> List(ShellNode[] nodes)
    {
        List<string> lines = [.. nodes.Where(static node => node.Text is not null).Select(static node => node.Name)];
        foreach (ShellNode directory in nodes.Where(static node => node.Text is null))
        {
            if (lines.Count > 0) lines.Add("");
            if (nodes.Length > 1) lines.Add($"{directory.Name}:");
            lines.AddRange(directory.InOrder.Select(static node => node.Name));
        }

        return lines;
    }

    private static IEnumerable<string> Find(string path, ShellNode node) =>
        node.InOrder.SelectMany(node => Find($"{path.TrimEnd('/')}/{node.Name}", node)).Prepend(path);

    private static IEnumerable<string> Tree(ShellNode node, string indent) => node.Text is { } text
        ? [indent + text]
        : node.InOrder.SelectMany(node => Tree(node, indent + "  ").Prepend($"{indent}{node.Name}:"));

    private void Explain(string? name) => Print(
        Commands.Where(command => command.Name == (name ?? command.Name)).Select(static command => $"{command.Name}: {command.Help}")
            .DefaultIfEmpty($"man: unknown command {name}. Type help to get a list of commands."));

    private void GoTo(string path)
    {
        if (Resolve(path) is not [var trail, ..]) output.WriteLine($"cd: {path}: no such directory.");
        else if (trail[^1].Text is not null) output.WriteLine($"cd: {path}: not a directory.");
        else _here = trail;
    }

    private List<ShellNode> Existing(string command, string path)
    {
        List<ShellNode> found = Resolve(path).ConvertAll(static trail => trail[^1]);
        if (found.Count == 0) output.WriteLine($"{command}: {path}: {(command is "cat" or "tree" ? "No" : "no")} such file or directory.");
        return found;
    }

    private List<ShellNode[]> Resolve(string path)
    {
        List<ShellNode[]> trails = [path.StartsWith('/') ? [root] : _here];
        foreach (string part in path.Split('/').Where(static part => part is not ("" or ".")))
        {
            trails = part == ".."
                ? trails.ConvertAll(static trail => trail[..Math.Max(1, trail.Length - 1)])
                : [.. trails.SelectMany(trail => trail[^1].InOrder
                    .Where(node => FileSystemName.MatchesSimpleExpression(part, node.Name, ignoreCase: false))
                    .Select(node => trail.Append(node).ToArray()))];
        }

        return trails;
    }

    private void Print(IEnumerable<string> lines)
    {
        foreach (string line in lines) output.WriteLine(line);
    }
}
