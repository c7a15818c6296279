using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>Upgrades a machine that was installed from an archive: the unit's folder becomes a link to another release.</summary>
internal sealed class ReleaseSwitch(ServiceUnit unit, string folder)
{
    private readonly string _home = Path.GetDirectoryName(unit.Program)!;
    private readonly string _target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));

    public string Program => Path.Combine(_target, Path.GetFileName(unit.Program));

    private string Previous => $"{_home}-old";

    private bool IsHomeDirectory => new DirectoryInfo(_home) is { Exists: true, LinkTarget: null };

    public void Check(BrokerConfig node)
    {
        bool isArchive = !Directory.Exists(_home) || File.Exists(Path.Combine(_home, "bin", "kafka-server-start.sh"));
        if (!isArchive || _home.StartsWith("/usr/lib/", StringComparison.Ordinal))
        {
            throw new ToolFailure($"{unit.Program} is not from an archive. Install the other package, and restart without --switch-to.");
        }

        if (IsInHome(_target)) throw new ToolFailure($"--switch-to needs a folder outside {_home}.");
        if (IsHomeDirectory && (Path.Exists(Previous) || Environment.GetLogicalDrives().Contains(_home)))
        {
            throw new ToolFailure($"{_home} cannot be renamed to {Previous}: that exists, or {_home} is a mount point.");
        }

        string? setting = node.Resolver.StaticConfigs.Concat(unit.Variables).Append(new("ExecStart", unit.PropertiesFile))
            .FirstOrDefault(pair => IsInHome(pair.Value)).Key;
        if (setting is not null) throw new ToolFailure($"Move what {setting} names out of {_home}, which is about to be replaced.");
    }

    /// <summary>The node must be stopped.</summary>
    public void Apply(ToolContext context)
    {
        if (IsHomeDirectory)
        {
            Directory.Move(_home, Previous);
            context.Say($"The previous release is kept as {Previous}.");
        }

        File.Delete(_home);
        Directory.CreateSymbolicLink(_home, _target);
    }

    private bool IsInHome(string text) => $"{text}/".Contains($"{_home}/", StringComparison.Ordinal);
}
