using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>The steps of a recovery. All are shown before the first is taken, and none deletes anything.</summary>
internal sealed class RecoveryPlan(ToolContext context, GivenOptions given)
{
    public static readonly Option Yes = new("yes", null, "Continues without asking for confirmation.");
    public static readonly Option DryRun = new("dry-run", null, "Only checks, and shows the steps.");
    public static readonly Option Aside =
        new("aside", "DIRECTORY", "Keeps the files that the recovery replaces in DIRECTORY/kafka-aside.TIME. The default is /var/lib.");

    private readonly List<(string Text, Action Take)> _steps = [];
    private readonly string _aside =
        PrivateFiles.WithTime(context, Path.GetFullPath(Path.Combine(given.Value(Aside.Name) ?? "/var/lib", "kafka-aside")));

    public void Add(string text, Action step) => _steps.Add((text, step));

    /// <param name="find">Called again when the step is taken, because a node changes its files while it stops.</param>
    public void MoveAside(Func<IEnumerable<string>> find)
    {
        if (!find().Any()) return;
        Add($"move to {_aside}:{string.Concat(find().Select(static path => $"\n      {path}"))}", () =>
        {
            // Unlike Directory.Move, mv crosses file systems.
            foreach (string path in find().ToArray()) ExternalProgram.Require("mv", path, PlaceFor(path));
        });
    }

    public void CopyAside(string path) => Add($"copy {path} to {_aside}", () => ExternalProgram.Require("cp", "-aH", path, PlaceFor(path)));

    public void Run(string? result = null)
    {
        context.Say($"This will:{string.Concat(_steps.Select(static step => $"\n  - {step.Text}"))}");
        if (given.Has(DryRun.Name)) return;
        if (!given.Has(Yes.Name) && !context.Agrees("Continue?")) throw new ToolFailure("Nothing was changed. In a script, give --yes.");
        foreach ((_, Action take) in _steps) take();
        if (result is not null) context.Say(result);
    }

    // The whole path is kept, because log directories have files of the same names.
    private string PlaceFor(string path)
    {
        if (!Directory.Exists(_aside)) PrivateFiles.CreateDirectory(_aside, static _ => { });
        return Directory.CreateDirectory(Path.Join(_aside, Path.GetDirectoryName(path))).FullName;
    }
}
