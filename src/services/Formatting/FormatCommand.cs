using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Formatting;

/// <summary>The format command: derives the initial cluster metadata from the arguments and writes it to the directories.</summary>
public sealed record FormatCommand(string ClusterId, QuorumChoice Quorum, IReadOnlyList<string> ScramCredentials, bool IgnoresFormatted)
{
    public string? ReleaseVersion { get; init; }

    /// <summary>Each as name=level.</summary>
    public IReadOnlyList<string> Features { get; init; } = [];

    public void Run(NodeSettings node, TextWriter output, TimeProvider time) =>
        new DirectoryFormatter(output, time).Format(Plan(node), IgnoresFormatted);

    internal FormatPlan Plan(NodeSettings node)
    {
        var voters = Voters(node);
        var features = InitialFeatures.Decide(ReleaseVersion, Features, node);
        if (ScramCredentials.Count > 0 && features.MetadataVersion < ReleaseFeatures.Scram)
        {
            throw new FormatFailure(
                $"SCRAM is only supported in metadata.version {ReleaseFeatures.NameOf(ReleaseFeatures.Scram)} or later.");
        }

        return new FormatPlan(
            ClusterId, node, features, voters,
            [.. BootstrapRecords.For(features.MetadataVersion, features.Levels), .. ScramCredentials.Select(ScramArgument.Parse)]);
    }

    private VoterSet? Voters(NodeSettings node)
    {
        (bool isStandalone, bool joinsOthers, string? named) = Quorum;
        if (isStandalone && !node.IsController) throw new FormatFailure("You can only use --standalone on a controller.");
        if (node.HasStaticVoters && (isStandalone || named is not null))
        {
            throw new FormatFailure(
                "You cannot specify controller.quorum.voters and format the node with --initial-controllers or --standalone. If you want "
                + "to use dynamic quorum, please remove controller.quorum.voters and specify controller.quorum.bootstrap.servers instead.");
        }

        if (named is not null) return InitialControllers.Parse(named, node.ControllerListener);
        if (isStandalone) return InitialControllers.Standalone(node);
        if (node.IsController && !node.HasStaticVoters && !joinsOthers)
        {
            throw new FormatFailure(
                "Because controller.quorum.voters is not set on this controller, you must specify one of the following: --standalone, "
                + "--initial-controllers, or --no-initial-controllers.");
        }

        return null;
    }
}
