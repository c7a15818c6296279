using KafkaCompatBroker.Client;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Tiering;

/// <summary>kafka-broker tier rebuild. Apache Kafka has no such tool.</summary>
/// <param name="openStore">Opens the store of the node that a properties file describes; null stands for the variables alone.</param>
public sealed class TierCommand(Func<string?, IRemoteSegmentStore> openStore)
{
    public CommandOutline Outline => Commands.Outline;

    internal CommandGroup Commands => new("tier", new GroupCommand(
        "rebuild", "adds the segments in the remote store that __remote_log_metadata does not list",
        [
            BalanceClient.Server, Option.Config,
            new("config", "FILE", "A broker's properties, which name the store. KAFKA_* variables apply as for a broker."),
            new("dry-run", null, "Only shows what would be added."),
        ],
        (context, _, given) => Rebuild(context, given)));

    /// <returns>The exit code: 1 if a segment could not be restored.</returns>
    public int Run(string[] arguments, ToolContext context)
    {
        try
        {
            return Commands.Run(context, arguments);
        }
        catch (UsageException refusal)
        {
            refusal.Print(context, "tier", arguments);
        }
        catch (VersionWantedException)
        {
            context.Out.WriteLine(Toolbox.KafkaVersion);
            return 0;
        }
        catch (Exception problem) when (ToolFailure.Covers(problem))
        {
            context.Out.Flush();
            context.Error.WriteLine(problem.Message);
        }

        return 1;
    }

    private int Rebuild(ToolContext context, GivenOptions given)
    {
        using ClusterClient client = new(ClusterConnection.Choose(context, given).Settings(context));
        using IRemoteSegmentStore store = openStore(given.Value("config"));
        MetadataRebuild rebuild = new(context, client, store, isDryRun: given.Has("dry-run"));
        return rebuild.Run() ? 0 : 1;
    }
}
