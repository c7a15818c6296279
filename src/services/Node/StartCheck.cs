using KafkaCompatBroker.Broker.Membership;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.SignOn;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.WebConsole.Access;

namespace KafkaCompatBroker.Node;

/// <summary>
/// The first phase of a node's start, and what <c>kafka-broker check</c> runs: it opens the stores and reads the properties that
/// <see cref="BrokerConfig"/> does not. It binds, locks and writes nothing. A part of the node that can refuse its properties has a step
/// here, so that a start fails later only for its ports, its data or its cluster.
/// </summary>
public sealed class StartCheck(BrokerConfig config, NodeProtection protection)
{
    private readonly List<ListenerIdentity> _forClients = [];
    private bool _hasAuthorizer;

    // One that could not be opened may be the listener that would take credentials.
    private bool LacksListener => _forClients.Count < config.Listeners.Count(IsForClients);

    private bool TakesCredentials =>
        _forClients.SelectMany(static listener => listener.Sasl?.Mechanisms ?? []).Any(static name => name != SaslMechanisms.Kerberos);

    /// <exception cref="BrokerConfigException">A property cannot be obeyed.</exception>
    /// <exception cref="BrokerStartException">The audit file cannot be written.</exception>
    public void Run()
    {
        foreach (Action step in Steps()) step();
    }

    /// <summary>Runs every step despite failures, and then those of a start that follow once it has locked the directories.</summary>
    public List<string> FindProblems()
    {
        List<string> problems = [];
        foreach (Action step in Steps().Append(() => NodeDirectories.CheckTieredLogs(config)).Append(CheckDirectories))
        {
            try
            {
                step();
            }
            catch (Exception cause) when (cause is BrokerStartException || FormatFailure.IsExpected(cause))
            {
                problems.Add(cause.Message);
            }
        }

        return problems;
    }

    private IEnumerable<Action> Steps()
    {
        yield return CheckDirectoriesDiffer;
        yield return CheckAuditFile;
        yield return protection.PrepareControllerConnections;
        yield return () => _hasAuthorizer = Authorizer.ReadRules(config.Resolver) is not null;
        if (config.IsBroker) yield return protection.PrepareBrokerConnections;
        foreach (ListenerConfig listener in config.Listeners) yield return () => Prepare(listener);
        yield return CheckHttp;

        // The console logs the warnings.
        yield return () => ConsoleIssuer.From(config, static _ => { });
        if (!config.IsBroker) yield break;
        foreach ((string Host, int Port, bool HasTls) listener in config.Registry.Listeners) yield return () => CheckRegistry(listener);
    }

    private bool IsForClients(ListenerConfig listener) => listener.IsController != config.IsBroker;

    private void Prepare(ListenerConfig listener)
    {
        ListenerIdentity identity = protection.Prepare(listener);
        if (IsForClients(listener)) _forClients.Add(identity);
    }

    // The lock of the second one would fail, with a message that blames another broker.
    private void CheckDirectoriesDiffer()
    {
        string[] paths = [.. config.LogStoreOptions().Directories.Where(static path => !File.Exists(RealPath.Of(path)))];
        foreach ((int index, string path) in paths.Index())
        {
            if (paths.Take(index).FirstOrDefault(earlier => RealPath.AreSame(earlier, path)) is not { } same) continue;
            throw new BrokerStartException($"{same} and {path} are the same directory. Name it once in log.dirs and metadata.log.dir.");
        }
    }

    private void CheckAuditFile()
    {
        if (config.Observation.Audit is not { Events: not AuditEvents.None, File: { } file }) return;
        if ((FindLaterObstacle(Path.GetFullPath(file)) ?? WriteObstacle.ForFile(file)) is not { } obstacle) return;

        // The file is on a data disk that is not there yet, as before a node is installed, and in the chart's Job.
        if (new DataDirectories(config, config.Given).Unformatted.Any(path => WriteObstacle.ForDirectory(path) == obstacle)) return;
        throw new BrokerStartException($"{AuditConfig.FileProperty}: Cannot write {Path.GetFullPath(file)}: {obstacle}");
    }

    // The node creates its data directories before it opens the audit file, and no directory that only a link leads to.
    private WriteObstacle? FindLaterObstacle(string file)
    {
        if (RealPath.LeadsSomewhere(file)) return null;
        if (RealPath.Of(file) is not { } real) return new(file, "is in a loop of links");
        if (WillBeDirectory(real)) return new(file, "is a directory");
        bool isDangling = new FileInfo(file).LinkTarget is not null && Path.GetDirectoryName(real) is { } parent
            && !Directory.Exists(parent) && !WillBeDirectory(parent);
        return isDangling ? new(file, $"is a link to {real}, whose directory does not exist") : WriteObstacle.ForFile(real);
    }

    private bool WillBeDirectory(string realPath) => config.LogStoreOptions().Directories
        .Select(static directory => RealPath.Of(directory) + Path.DirectorySeparatorChar)
        .Any(directory => directory.StartsWith(realPath + Path.DirectorySeparatorChar, StringComparison.Ordinal));

    private void CheckHttp()
    {
        ObservationConfig http = config.Observation;
        TlsListener? tls = NodeHttp.TlsListenerOf(http) is { } listener ? protection.Prepare(listener).Tls : null;
        if (http.MetricsRequireAuthentication != true || !NodeHttp.IsEnabled(http) || CanAuthenticate(tls)) return;
        throw new BrokerConfigException(
            $"{ObservationConfig.MetricsAuthenticationProperty}=true, but nobody could authenticate: this node needs a listener with "
            + "PLAIN, SCRAM or OAUTHBEARER, or http.ssl.enable=true with listener.name.http.ssl.client.auth=requested.");
    }

    private void CheckRegistry((string Host, int Port, bool HasTls) address)
    {
        TlsListener? tls = NodeRegistry.TlsListenerOf(address) is { } listener ? protection.Prepare(listener).Tls : null;
        bool isRequired = config.Registry.RequiresAuthentication ?? HttpAuthenticator.IsSecured(_hasAuthorizer, _forClients);
        if (!isRequired || CanAuthenticate(tls)) return;
        throw new BrokerConfigException(
            $"{RegistryConfig.ListenersProperty}: clients must authenticate, but none could. Add a listener with PLAIN, SCRAM or "
            + $"OAUTHBEARER, use https with ssl.client.auth, or set {RegistryConfig.AuthenticationProperty}=false.");
    }

    private bool CanAuthenticate(TlsListener? tls) => LacksListener || TakesCredentials || tls is { RequestsCertificates: true };

    private void CheckDirectories()
    {
        // Without that file the directory may be a new disk, which is checked before it is given to the node's user.
        if (File.Exists(Path.Combine(config.MetadataDirectory, MetaProperties.FileName))
            && new DataDirectories(config, config.Given).FindFailure() is { } failure)
        {
            throw new BrokerStartException(failure);
        }

        DirectoryState metadata = DirectoryState.Read(config.MetadataDirectory);
        Dictionary<Uuid, string> pathsById = [];
        foreach (DirectoryState state in config.LogStoreOptions().Directories.Select(DirectoryState.Read))
        {
            string? problem = state.IsInvalid ? state.Problem
                : metadata.Meta is { } first && state.Meta is { } meta
                    ? NodeDirectories.FindMismatch(config, first.ClusterId, state.Path, meta) : null;
            if (problem is null && state.Meta?.DirectoryId is { } id && !pathsById.TryAdd(id, state.Path)
                && !RealPath.AreSame(pathsById[id], state.Path))
            {
                problem = $"{pathsById[id]} and {state.Path} have the same directory.id, so the broker cannot register. Remove that line "
                    + "from the meta.properties that was copied.";
            }

            if (problem is not null) throw new BrokerStartException(problem);
        }
    }
}
