using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Metadata;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// The replicated log of the cluster's metadata (__cluster_metadata-0) on this node. Records are committed when they are synced on a
/// majority of voters. After a start the state machine gets the newest snapshot and, as the quorum confirms it, the log above it.
/// </summary>
public sealed class MetadataLog : IMetadataLog, IQuorumView, IDisposable
{
    /// <summary>Applications that embed a broker filter their logs by this name.</summary>
    public const string LogCategory = "KafkaCompatBroker.Broker.Quorum.MetadataLog";

    private readonly MetadataLogOptions _options;
    private readonly MetadataLogFiles _files;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly bool _wasDamaged;
    private RaftDriver? _driver;
    private bool _isClosed;

    private MetadataLog(MetadataLogOptions options, MetadataLogFiles files, bool wasDamaged, TimeProvider time, ILogger logger)
    {
        _options = options;
        _files = files;
        _wasDamaged = wasDamaged;
        _time = time;
        _logger = logger;
        BootstrapRecords = files.Snapshots.ReadBootstrapRecords();
    }

    /// <summary>
    /// The bootstrap records that formatting stored for the cluster's first leader to write; empty if the directory has none.
    /// </summary>
    public IReadOnlyList<IMessage> BootstrapRecords { get; }

    /// <summary>What an accepted loss has undone.</summary>
    public UndoneRecords Undone => _files.Undone;

    public required RestoreMarker Restored { get; init; }

    /// <inheritdoc cref="RaftLogAdapter.EpochAfterOlderCopy"/>
    public int EpochAfterOlderCopy => _files.Log.EpochAfterOlderCopy;

    /// <summary>kraft.version: 0 with configured voters, 1 with voters in the log (KIP-853).</summary>
    public short KRaftVersion => _driver is { AreVotersRecorded: true } ? MetadataBatches.DynamicVotersVersion : (short)0;

    /// <summary>Completes when this node has joined the quorum; faults if the state on its disk does not allow that.</summary>
    public Task Started => _driver?.Started ?? throw new InvalidOperationException("The metadata log is not started.");

    /// <summary>
    /// Completes when this node leads and the state machine has everything that was committed before; faults when it cannot.
    /// </summary>
    public Task Leading => _driver?.Leading ?? throw new InvalidOperationException("The metadata log is not started.");

    /// <summary>Opens the log in a log directory, creating it when it is missing.</summary>
    /// <exception cref="IOException">The directory failed.</exception>
    /// <exception cref="QuorumException">The log is damaged, and no other node can repair it.</exception>
    public static MetadataLog Open(MetadataLogOptions options, LogStore store, LogDirectory directory, TimeProvider time, ILogger logger)
    {
        var check = new StartupCheck(options, directory, logger);

        // The run records of the directories are hidden files, which a restore with a shell's * leaves out, or overwrites in place.
        if (check.LastRun.IsCopyOfRunningNode)
        {
            foreach (LogDirectory each in store.Directories) each.MarkAsCopyOfRunningNode();
        }

        bool wasDamaged = check.Run(time.GetUtcNow().ToUnixTimeMilliseconds());
        options = options with { Raft = options.Raft with { FoundsWithAllVoters = check.FoundsWithAllVoters } };
        var log = store.OpenMetadataLog(directory, options.Log);
        var snapshots = new SnapshotStore(directory.Store, log.DirectoryPath, time, logger);
        check.LastRun.Begin(log.LogEndOffset, staysReplaced: check.IsReplacedByOlder);
        bool isWiped = log.LogEndOffset == 0 && store.Directories.Any(static each => each.HasPartitions());
        long doubtfulEnd = isWiped && !check.WasLossAccepted ? 0
            : check.Restored.IsSet ? log.LogEndOffset : check.LastRun.DoubtfulEndOffset;

        // In metadata-last-run, the offset 0 means that there is no doubt, so an empty log needs other evidence.
        bool isDoubtful = doubtfulEnd > 0 || isWiped || check.Undone.Count > 0;
        RaftLogAdapter adapter = new(log, snapshots, check.Synced, new VoterIdsFile(directory.Store), check.LastRun, time)
        {
            IsReplacedByOlder = check.IsReplacedByOlder,
            IsOlderCopy = check.IsOlderCopy,
            HasCutFiles = directory.Store.FileNames(log.DirectoryPath).Any(static name => name.EndsWith(".cut", StringComparison.Ordinal)),
            IsWiped = isWiped && options.IsController && !check.WasLossAccepted,
            DoubtfulEndOffset = isDoubtful ? doubtfulEnd : -1,
        };
        var files = new MetadataLogFiles(
            adapter, snapshots, new QuorumStateFile(directory.Store, log.DirectoryPath), check.AcceptPath, check.Undone, directory.Store,
            store.Failing);
        return new MetadataLog(options, files, wasDamaged, time, logger) { Restored = check.Restored };
    }

    /// <summary>Starts applying records to the state machine and taking part in the quorum.</summary>
    /// <param name="machine">Gets every committed record, on the log's own thread.</param>
    /// <param name="failed">Called once if the log fails permanently; the node must then stop.</param>
    /// <param name="transport">The connections to the controllers; null if this node is the only controller.</param>
    /// <param name="ownEndpoints">The endpoints of this node's controller listeners, with their bound ports.</param>
    public void Start(
        IMetadataStateMachine machine, Action<Exception> failed, RaftTransport? transport, IReadOnlyList<VoterEndpoint> ownEndpoints)
    {
        // Only voters and potential voters advertise their endpoints.
        var options = _options.IsController && transport is not null
            ? _options with { Raft = _options.Raft with { Endpoints = ownEndpoints } } : _options;
        _driver = new RaftDriver(options, _files, machine, failed, _time, _logger) { Transport = transport };
        _driver.Start();
    }

    /// <summary>Appends records and completes when they are committed, which means durable, and applied here.</summary>
    /// <param name="records">Records in order, at least one, each with the version to write it in.</param>
    /// <param name="atomic">True when a reader must see all of them or none.</param>
    /// <param name="epoch">The leader epoch in which this node generated the records.</param>
    /// <returns>Offset of the last record.</returns>
    /// <exception cref="NotLeaderException">
    /// This node does not lead in that epoch, or it lost leadership and the outcome is unknown.
    /// </exception>
    public Task<long> AppendAsync(IReadOnlyList<(IMessage Record, short Version)> records, bool atomic, int epoch)
    {
        ArgumentOutOfRangeException.ThrowIfZero(records.Count, nameof(records));
        if (_driver is not { } driver || _isClosed)
        {
            return Task.FromException<long>(new NotLeaderException("The metadata log is not running."));
        }

        var append = new WaitingAppend(ProposedBatch.Encode(records, atomic, _time.GetUtcNow().ToUnixTimeMilliseconds()), epoch);
        driver.Append(append);
        return append.Task;
    }

    /// <summary>This node's quorum metrics; null until it has joined the quorum. Thread-safe.</summary>
    internal QuorumStanding? Standing => _driver?.Measures.Standing;

    /// <summary>How often damage was found, at the start and since. Thread-safe.</summary>
    internal int DamageCount => (_wasDamaged ? 1 : 0) + (_driver?.RepairCount ?? 0);

    /// <summary>For a driver other than the one of <see cref="Start"/>.</summary>
    internal RaftLogAdapter RaftLog => _files.Log;

    /// <summary>First offset of the log; any thread.</summary>
    public long StartOffset => _files.Log.StartOffset;

    /// <summary>Handles a request from another node. Thread-safe.</summary>
    /// <exception cref="NotLeaderException">The log is not running, because the node is starting or stopping.</exception>
    internal Task<RaftResponse> HandleRequestAsync(Func<long, RaftMessage> request, int bytesMax = int.MaxValue) =>
        _driver is { } driver && !_isClosed ? driver.HandleRequestAsync(request, bytesMax)
            : Task.FromException<RaftResponse>(new NotLeaderException("The metadata log is not running."));

    /// <summary>The leader and its epoch, as this node sees them. Thread-safe.</summary>
    public Leadership Leadership => _driver?.Leadership ?? new Leadership(0, QuorumStateRecord.NoLeader);

    /// <inheritdoc cref="RaftNode.InitialHighWatermark"/>
    public long? InitialHighWatermark => _driver?.InitialHighWatermark;

    /// <inheritdoc cref="CommittedFeed.FirstTimestampMs"/>
    public long? FirstTimestampMs => _driver?.FirstTimestampMs;

    /// <inheritdoc cref="RaftNode.EpochAheadOfVoter"/>
    public int? EpochAheadOfVoter => _driver?.EpochAheadOfVoter;

    /// <summary>Notes that the metadata is ahead of the active controller's, and returns the failure that must stop the node.</summary>
    public QuorumException StopAheadOfController() => _files.Log.StopAheadOfController();

    /// <summary>Raises kraft.version as the leader; completes when that is appended. Any thread.</summary>
    public Task<KRaftVersionOutcome> UpgradeAsync(short kraftVersion, bool onlyCheck) =>
        _driver is { } driver && !_isClosed
            ? driver.UpgradeAsync(kraftVersion, onlyCheck) : Task.FromResult(new KRaftVersionOutcome(RaftError.NotLeaderOrFollower));

    /// <summary>The quorum as its leader sees it; null when this node does not lead. Any thread.</summary>
    public QuorumDescription? Describe() => _driver?.Describe();

    /// <summary>Stops the driver and closes the files. After a clean close the next start needs no recovery.</summary>
    public void Close(bool clean)
    {
        if (_isClosed) return;
        _isClosed = true;
        _driver?.Stop();
        _files.Log.Close(clean);
    }

    /// <summary>Closes the log cleanly.</summary>
    public void Dispose() => Close(clean: true);
}
