using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Formatting;

/// <summary>Checks whether a node's directories are formatted, and formats the empty ones for the host or an embedded broker.</summary>
public sealed class DataDirectories(BrokerConfig config, IReadOnlyDictionary<string, string> properties)
{
    private static readonly QuorumChoice Template = new(Controllers: "ID@HOST:PORT:DIRECTORY_ID,...");
    private readonly InitialQuorum _quorum = new(config, properties);
    private readonly string[] _directories = [.. config.LogDirectories.Append(config.MetadataDirectory).Distinct(StringComparer.Ordinal)];

    /// <summary>The directories that are missing or lack meta.properties. One that cannot be read is offline instead.</summary>
    public IReadOnlyList<string> Unformatted => [.. _directories.Where(static directory => DirectoryState.Read(directory).IsUnformatted)];

    /// <summary>Why they cannot be formatted without a further choice about the quorum; null if they can.</summary>
    public string? QuorumRefusal => ChooseQuorum() is null ? Failure(_quorum.Refusal).Message : null;

    /// <summary>The directories of log.dirs that cannot be read, and will be offline.</summary>
    public IReadOnlyList<DirectoryState> Offline =>
        [.. config.LogDirectories.Select(DirectoryState.Read).Where(static state => state is { Problem: not null, IsInvalid: false })];

    /// <summary>Why directories that have failed keep the node from starting; null if it has those that it needs.</summary>
    public string? FindFailure()
    {
        const string Advice = "Check its disk, its mount and its owner.";
        DirectoryState metadata = DirectoryState.Read(config.MetadataDirectory);
        string? problem = metadata.Meta is null ? metadata.Problem : WriteObstacle.ForDirectory(metadata.Path)?.ToString();
        if (problem is not null) return $"The metadata directory {metadata.Path} cannot be used: {problem.TrimEnd('.')}. {Advice}";
        return config.IsBroker && Offline is [var first, ..] offline && offline.Count == config.LogDirectories.Count
            ? $"No directory of log.dirs can be used: {first.Problem!.TrimEnd('.')}. {Advice}" : null;
    }

    /// <summary>The command that formats them, as the user would type it.</summary>
    public string FormatCommand(string? propertiesFile) =>
        $"bin/kafka-storage.sh format -t {ClusterId(null)} -c {propertiesFile} {ChooseQuorum() ?? Template}".TrimEnd();

    /// <summary>
    /// Formats the empty directories. The cluster id is that of the other directories, or else the requested one, or else a random one.
    /// </summary>
    /// <param name="requestedClusterId">The id for a cluster that has none yet; null for a random one.</param>
    /// <param name="time">For the time stamps in files.</param>
    /// <param name="quorum">Null derives the quorum from the node's properties.</param>
    /// <param name="scramCredentials">The first users of a new cluster, as values of --add-scram.</param>
    /// <exception cref="FormatFailure">Formatting failed; the message is for the user.</exception>
    public void Format(string? requestedClusterId, TimeProvider time, QuorumChoice? quorum = null, string[]? scramCredentials = null) =>
        WithPlan(requestedClusterId, time, quorum, scramCredentials, static (formatter, plan) =>
            formatter.Format(plan, ignoreFormatted: true));

    /// <summary>Fails as formatting would, and writes nothing.</summary>
    /// <exception cref="FormatFailure">The message is for the user.</exception>
    public void CheckFormat(string? requestedClusterId, TimeProvider time, string[] scramCredentials) =>
        WithPlan(requestedClusterId, time, quorum: null, scramCredentials, static (formatter, plan) =>
        {
            IEnumerable<string> needed = formatter.FindEmpty(plan, ignoreFormatted: true).Select(static state => state.Path);
            if (needed.Select(WriteObstacle.ForDirectory).FirstOrDefault(static found => found is not null) is { } obstacle)
            {
                throw new FormatFailure($"{obstacle}");
            }
        });

    private void WithPlan(
        string? requestedClusterId, TimeProvider time, QuorumChoice? quorum, string[]? scramCredentials,
        Action<DirectoryFormatter, FormatPlan> use)
    {
        // The formatter passes over a directory that it cannot read, and would give the others the id of a new cluster.
        if (FindFailure() is { } failure) throw new FormatFailure(failure);
        quorum ??= ChooseQuorum() ?? throw Failure(_quorum.Refusal);
        if (_quorum.NeedsClusterId && (StoredClusterId() ?? requestedClusterId) is null)
        {
            throw Failure($"{InitialQuorum.Property} needs CLUSTER_ID, with the same value on every node.");
        }

        try
        {
            FormatCommand command = new(ClusterId(requestedClusterId), quorum, scramCredentials ?? [], IgnoresFormatted: true);
            use(new DirectoryFormatter(TextWriter.Null, time), command.Plan(NodeSettings.From(properties)));
        }
        catch (Exception cause) when (FormatFailure.IsExpected(cause))
        {
            throw Failure(cause.Message.ReplaceLineEndings(" "));
        }
    }

    private FormatFailure Failure(string reason) => new($"Cannot format {string.Join(", ", Unformatted)}: {reason}");

    private string ClusterId(string? requested) => StoredClusterId() ?? requested ?? RandomId.Next().ToString();

    private string? StoredClusterId() =>
        _directories.Select(static directory => DirectoryState.Read(directory).Meta?.ClusterId).FirstOrDefault(static id => id is not null);

    // A controller whose metadata directory is formatted has its quorum already.
    private QuorumChoice? ChooseQuorum() =>
        config is { IsController: true, QuorumVoters.Count: 0 } && !Unformatted.Contains(config.MetadataDirectory)
            ? new(JoinsOthers: true) : _quorum.Choose();
}
