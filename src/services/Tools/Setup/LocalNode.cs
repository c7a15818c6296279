using System.Diagnostics;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>
/// The files and the process of one node of a <see cref="LocalCluster"/>. No process id is stored or signaled: the node keeps its stop
/// file open while it runs, and shuts down when something is written to it.
/// </summary>
internal sealed record LocalNode(string Root, int Id)
{
    public string PropertiesFile => PathOf(".properties");

    public string LogFile => PathOf(".log");

    /// <summary>The first log directory, which the user may have changed. A relative one starts at the cluster's directory.</summary>
    public string DataDirectory => Path.Combine(
        Root,
        BrokerConfig.NamedDirectories(
            new ConfigResolver(JavaProperties.ReadFile(PropertiesFile)).BrokerValues(DynamicBrokerConfigs.None))[0]);

    /// <summary>Whether a process that <see cref="Start"/> has begun is still there.</summary>
    public bool HasOwnProcess
    {
        get
        {
            try
            {
                File.OpenHandle(StopFile, FileMode.Open, FileAccess.Read, FileShare.None).Dispose();
                return false;
            }
            catch (IOException cause)
            {
                return cause is not (FileNotFoundException or DirectoryNotFoundException);
            }
        }
    }

    /// <summary>Also true for a node that was started by hand or by an earlier release.</summary>
    public bool IsRunning => HasOwnProcess || (Directory.Exists(DataDirectory) && IsLocked(DataDirectory));

    private string StopFile => PathOf(".stop");

    public string ReadLog()
    {
        if (!File.Exists(LogFile)) return "";
        using StreamReader log = new(File.Open(LogFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return log.ReadToEnd();
    }

    public void RequestStop()
    {
        using FileStream file = File.Open(StopFile, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        file.Write("stop\n"u8);
    }

    /// <summary>The node outlives this command and its terminal, and has none of its streams.</summary>
    public Process Start()
    {
        File.WriteAllText(LogFile, "");
        File.WriteAllText(StopFile, "");
        string program = Environment.ProcessPath!;
        string[] command = Path.GetFileNameWithoutExtension(program) == "dotnet"
            ? [program, Path.GetFullPath(Environment.GetCommandLineArgs()[0])] : [program];
        string rest = $"start node{Id}.properties --stop-file=node{Id}.stop >> node{Id}.log 2>&1";
        ProcessStartInfo start = OperatingSystem.IsWindows() ? OnWindows(command, rest)
            : new("/bin/sh", ["-c", $"trap '' HUP; exec \"$@\" {rest} < /dev/null", "sh", .. command]);
        start.WorkingDirectory = Root;
        return Process.Start(start)!;
    }

    // Through the shell, a process gets a console of its own and inherits no handle.
    private static ProcessStartInfo OnWindows(string[] command, string rest) =>
        new(Path.Combine(Environment.SystemDirectory, "cmd.exe"), $"/d /s /c \"\"{string.Join("\" \"", command)}\" {rest} < NUL\"")
        {
            UseShellExecute = true,
            WindowStyle = ProcessWindowStyle.Hidden,
        };

    private static bool IsLocked(string data)
    {
        using DirectoryLock? free = DirectoryLock.TryTake(data);
        return free is null;
    }

    private string PathOf(string ending) => Path.Combine(Root, $"node{Id}{ending}");
}
