using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>
/// The one shard of a coordinator: loaded from its replicated log where the broker leads that, and run by the product's term.
/// </summary>
internal sealed class HostedShard<TShard>
    where TShard : class, ICoordinatorShard
{
    private readonly BrokerProcess _broker;
    private readonly ShardContext<TShard> _site;
    private readonly ShardMailbox _mailbox;
    private ShardTerm<TShard>? _term;
    private int _leaderEpoch = -1;
    private long _wakeMs = long.MaxValue;

    public HostedShard(BrokerProcess broker, CoordinatorOptions options, ShardFactory<TShard> create)
    {
        _broker = broker;
        _site = new(options, create, broker.Timers, broker.Machine.Clock, new SemaphoreSlim(1), NullLogger.Instance, broker.Logs.Failing);
        _mailbox = new ShardMailbox(Arm, broker.Fail, static () => null);
    }

    /// <summary>As in the product, the shard hears of a change a moment after its partition.</summary>
    public void MetadataChanged(MetadataChanges changes)
    {
        MetadataImage image = _broker.Host.Image;
        if (image.Topic(_site.Options.Topic)?.Partition(0) is not { } placement) return;
        Partition? led = placement.Leader == _broker.Id ? _broker.Find(new TopicPartition(_site.Options.Topic, 0)) : null;
        _broker.After(2, () => Post(() =>
        {
            if (placement.LeaderEpoch < _leaderEpoch) return;
            if (_term is null || placement.LeaderEpoch > _leaderEpoch) TakeEpoch(placement.LeaderEpoch, led, image);
            _term?.MetadataChanged(image, changes);
        }));
    }

    /// <summary>Returns the shard's response; null when the shard is not here or cannot write, and the client must retry.</summary>
    public async Task<TResponse?> CallAsync<TResponse>(Action<TShard, ShardStep, Reply<TResponse>> command)
        where TResponse : class => (await InTermAsync<TResponse>((term, reply) => term.Execute(command, reply))).Response;

    public async Task<ErrorCode> WriteMarkerAsync(TransactionMarker marker) =>
        (await InTermAsync<MarkerWritten>((term, reply) => term.WriteMarker(marker, reply))).Error;

    private ValueTask<ShardResult<TResponse>> InTermAsync<TResponse>(Action<ShardTerm<TShard>, WaitingReply<TResponse>> work)
        where TResponse : class
    {
        WaitingReply<TResponse> reply = new();
        Post(() =>
        {
            if (_term is null) reply.Fail(ErrorCode.NotCoordinator);
            else work(_term, reply);
        });
        return reply.Completion;
    }

    private void TakeEpoch(int leaderEpoch, Partition? led, MetadataImage image)
    {
        bool goesOn = led is not null && _site.Options.OutlivesEpochs && leaderEpoch == _leaderEpoch + 1;
        _leaderEpoch = leaderEpoch;
        if (goesOn && _term is not null)
        {
            _term.TakeEpoch(leaderEpoch);
            return;
        }

        _term?.Close();
        _term = null;
        if (led is null) return;
        TShard shard = _site.Create(0, leaderEpoch);
        try
        {
            new ShardLoader(led.Log, _site.Options.Log, shard, bufferBytes: 4_000).Load(static () => false);
        }
        catch (InvalidDataException)
        {
            // As in the product, a damaged log is loaded again until it has been repaired.
            _broker.After(1_000, () => MetadataChanged(new MetadataChanges()));
            return;
        }

        _term = new ShardTerm<TShard>(_site, _mailbox, led, leaderEpoch, shard);
        _term.Begin(image);
    }

    private void Post(Action work) => _mailbox.Post(new ShardAction(work), mayRunHere: true);

    private void Arm()
    {
        if (_term is { IsAheadOfLog: true })
        {
            _term.Abandon();
            _term = null;
            MetadataChanged(new MetadataChanges());
        }

        long nowMs = _broker.Timers.NowMs;
        long wakeMs = Math.Clamp(_term?.DeadlineMs ?? long.MaxValue, nowMs + 1, nowMs + 10_000);
        if (wakeMs >= _wakeMs) return;
        _wakeMs = wakeMs;
        _broker.After(wakeMs - nowMs, () =>
        {
            if (_wakeMs != wakeMs) return;
            _wakeMs = long.MaxValue;
            Post(() => _term?.Tick());
        });
    }
}
