using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>Turns one round into records: it ends and starts moves, elects leaders, and removes the notes that are done.</summary>
internal sealed class RoundDecision(BalanceEngine engine, BalanceView view, BalanceRound round)
{
    private const int ElectionsMax = 1_000;
    private const int NoteChangesMax = 1_000;
    private const long DeadTargetMs = 5 * 60 * 1000;

    private readonly MetadataImage _image = view.Image;
    private readonly ConfigEdits _edits = new(view.Image);
    private readonly HashSet<(string Topic, int Partition)> _changed = [];
    private readonly HashSet<string> _movingTopics = [];
    private readonly HashSet<int> _awaitedLeaders = [];

    public List<IMessage> Records { get; } = [];

    public List<string> Lines { get; } = [];

    /// <returns>The steps that start.</returns>
    public List<Move> Decide()
    {
        foreach (OwnMove own in view.Notes.Moves) Track(own);
        List<Move> started = round.Wave.FindAll(TryStart);
        MoveThrottles.SetRate(_edits, _movingTopics.Count > 0 ? engine.BytesPerSecond(view) : null);
        if (!view.IsPaused) _movingTopics.UnionWith(engine.Plan.Moves.Where(NeedsHeldMinimum).Select(static move => move.Topic));
        HeldMinimum.Release(view, _edits, _movingTopics, Records);
        ElectLeaders();
        UpdateNodeNotes();
        UpdateTopicNotes();
        foreach (string name in view.Notes.Useless.Take(NoteChangesMax)) _edits[name] = null;
        if (view.IsOnce && round.IsBalanced && _awaitedLeaders.Count == 0) _edits[BalanceNotes.Once] = null;
        if (started.Count > 0)
        {
            Lines.Add($"Started {started.Count} of {engine.Plan.Moves.Count} planned steps, first for {started[0].Goal}.");
        }

        Records.InsertRange(0, _edits.Records);
        return started;
    }

    private static string NameOf(Move move) => $"{move.Topic}-{move.Partition}";

    private bool NeedsHeldMinimum(Move move) => move is { To: not Move.NoBroker, Goal: not BalanceGoal.EvenLeaders }
        && _image.Topic(move.Topic) is { } topic && view.Notes.Minimums.ContainsKey(topic.Id);

    private void Track(OwnMove own)
    {
        if (own.IsRunning && !TryCancel(own))
        {
            // kafka-reassign-partitions.sh --verify removes all throttles of a topic, so they are added again.
            MoveThrottles.Add(_edits, own);
            _movingTopics.Add(own.Move.Topic);
        }
        else if (own.IsRunning || own.Partition is not { IsReassigning: true } || !MoveThrottles.HasBrokerRate(_image))
        {
            // An operator who took the partition over with a throttle has listed the same entries; they stay until that has ended.
            MoveThrottles.Remove(_edits, own);
        }
    }

    private bool TryCancel(OwnMove own)
    {
        Move move = own.Move;
        PartitionImage partition = own.Partition!;
        string? reason = WhyCancel(move);
        if (reason is null || partition.Leader == PartitionImage.NoLeader || partition.Leader == move.To) return false;
        PartitionTransition transition = view.Transition(own.Topic, move.Partition);
        transition.TargetReplicas = [.. partition.Replicas.Except(partition.AddingReplicas)];
        transition.TargetIsr = [.. partition.Isr.Except(partition.AddingReplicas)];
        transition.TargetAdding = transition.TargetRemoving = [];
        Lines.Add($"Cancelled the move of {NameOf(move)} to broker {move.To}: {reason}.");
        return Write(own.Topic, move.Partition, transition);
    }

    private string? WhyCancel(Move move)
    {
        if (move.To == Move.NoBroker) return null;
        bool sourceStays = _image.IsActive(move.From) && !_image.IsDraining(move.From);
        if (move.Goal == BalanceGoal.Evacuation && sourceStays) return $"broker {move.From} stays";
        if (_image.IsDraining(move.To)) return $"broker {move.To} is being drained";
        if (engine.Brokers.Lost.Contains(move.To) || engine.Brokers.FencedMs(move.To) >= DeadTargetMs) return $"broker {move.To} is down";
        int limit = Math.Min(view.Setting(BalanceDefinitions.DiskPercent), 97);
        return round.Disks.UsedPercent(move.To) > limit ? $"the disk of broker {move.To} has filled up" : null;
    }

    private bool TryStart(Move move)
    {
        // The step was planned for the partition as it was then.
        if (_image.Topic(move.Topic) is not { } topic || topic.Partition(move.Partition) is not { IsReassigning: false } partition
            || !ReferenceEquals(partition, round.View.Image.Topic(move.Topic)?.Partition(move.Partition))
            || (move.To != Move.NoBroker && !_image.IsActive(move.To)))
        {
            return false;
        }

        PartitionTransition transition = view.Transition(topic, move.Partition);
        transition.TargetReplicas = move.Apply(partition.Replicas);
        if (move.Goal == BalanceGoal.EvenLeaders)
        {
            if (!move.SetsSuccessor) transition.Election = ElectionKind.Preferred;
            return Write(topic, move.Partition, transition);
        }

        // The move starts in a later round, so that every leader has the lower minimum before it learns of the new replica.
        if (move.To != Move.NoBroker && partition.Replicas.Length < view.MinInSync(topic))
        {
            if (_movingTopics.Add(topic.Name)) HeldMinimum.Hold(view, _edits, topic, Records);
            return false;
        }

        transition.TargetAdding = move.To == Move.NoBroker ? [] : [move.To];
        transition.TargetRemoving = move.From == Move.NoBroker ? [] : [move.From];
        transition.TargetReplicas = [.. transition.TargetReplicas, .. transition.TargetRemoving];
        MoveThrottles.Add(_edits, new OwnMove(topic, move, [[], []]));
        _movingTopics.Add(topic.Name);
        return Write(topic, move.Partition, transition);
    }

    private void ElectLeaders()
    {
        bool electsAll = view.IsOnce || (view.Mode == "auto" && !view.IsPaused
            && view.Context.Resolver.BrokerValues(DynamicBrokerConfigs.None).Get(ControllerDefinitions.AutoLeaderRebalanceEnable));
        int elections = 0;
        foreach ((TopicImage found, int index) in round.Survey.MisplacedLeaders)
        {
            if (_image.Topic(found.Id) is not { } topic || topic.Partitions[index] is not { Leader: >= 0 } partition) continue;
            int preferred = partition.Replicas[0];
            bool isWanted = (electsAll || _image.IntentOf(preferred) == NodeIntent.Returning) && partition.Isr.Contains(preferred)
                && !_image.IsInMaintenance(preferred) && !partition.IsReassigning;
            if (isWanted) _awaitedLeaders.Add(preferred);
            bool isPreferred = isWanted && engine.Brokers.IsSteady(preferred);
            if (elections == ElectionsMax || !(isPreferred || _image.IsInMaintenance(partition.Leader))) continue;
            PartitionTransition transition = view.Transition(topic, index);
            transition.Election = isPreferred ? ElectionKind.Preferred : ElectionKind.Online;
            if (Write(topic, index, transition)) elections++;
        }

        if (elections > 0) Lines.Add($"Changed the leaders of {elections} partitions.");
    }

    private void UpdateNodeNotes()
    {
        int limit = view.Setting(BalanceDefinitions.DiskPercent);
        foreach (int id in view.Notes.FullBrokers) _edits[BalanceNotes.Of(BalanceNotes.Full, id)] = null;
        foreach (int id in _image.Brokers.Keys.Where(id => view.Mode != "manual" && round.Disks.UsedPercent(id) > limit))
        {
            _edits[BalanceNotes.Of(BalanceNotes.Full, id)] = "true";
        }

        foreach (int id in view.Notes.Nodes.Where(IsDone)) _edits[BalanceNotes.Of(BalanceNotes.Node, id)] = null;
    }

    private bool IsDone(int id)
    {
        NodeIntent intent = _image.IntentOf(id);
        if (intent == NodeIntent.Returning && engine.Brokers.IsSteady(id)) return !_awaitedLeaders.Contains(id);
        if (!round.IsEmpty(id) || !ReferenceEquals(_image.TopicsById, round.View.Image.TopicsById)) return false;
        if (intent == NodeIntent.Decommission && round.Voters.Contains(id)) return false;
        if (!_image.Brokers.TryGetValue(id, out BrokerImage? broker)) return IsDoneWithoutBroker(id, intent);
        if (intent != NodeIntent.Decommission || !broker.IsFenced) return false;
        Records.Add(new UnregisterBrokerRecord { BrokerId = id, BrokerEpoch = broker.Epoch });
        Records.AddRange(BrokerCommands.UnregisterController(view.Context, new() { ControllerId = id }, round.Voters).Records);
        Lines.Add($"Broker {id} is decommissioned and no longer registered.");
        return true;
    }

    private bool IsDoneWithoutBroker(int id, NodeIntent intent)
    {
        if (!_image.Controllers.ContainsKey(id) && !round.Voters.Contains(id)) return true;
        if (intent != NodeIntent.Decommission) return !_image.IsInMaintenance(id);
        Records.AddRange(BrokerCommands.UnregisterController(view.Context, new() { ControllerId = id }, round.Voters).Records);
        Lines.Add($"Controller {id} is decommissioned and no longer registered.");
        return true;
    }

    private void UpdateTopicNotes()
    {
        foreach ((Uuid id, _) in view.Notes.RequestedFactors.Where(note => HasFactor(note.Key, note.Value)).Take(NoteChangesMax))
        {
            _edits[BalanceNotes.Of(BalanceNotes.Factor, id)] = null;
        }

        // These reassignments began without a note: under a controller of Apache Kafka, or before the balancer was switched on.
        if (view.Repairs && round.Survey.ReassignedByOthers.Count > 0)
        {
            _edits[BalanceNotes.Reassigned] ??= $"{_image.Offset}";
            foreach (TopicImage topic in round.Survey.ReassignedByOthers.Select(_image.Topic).OfType<TopicImage>().Take(NoteChangesMax))
            {
                _edits[BalanceNotes.Of(BalanceNotes.Pin, topic.Id)] = "true";
            }
        }
        else if (round.HasOperatorPauseEnded)
        {
            _edits[BalanceNotes.Reassigned] = null;
            _edits.ForgetTaken(view.Notes);
        }
    }

    private bool HasFactor(Uuid topicId, int factor) =>
        _image.Topic(topicId)!.Partitions.All(partition => !partition.IsReassigning && partition.Replicas.Length == factor)
        && _edits[BalanceNotes.Of(BalanceNotes.Minimum, topicId)] is null;

    /// <summary>
    /// A second record for a partition would be based on a state that the first one replaces, so it waits for the next round.
    /// </summary>
    private bool Write(TopicImage topic, int index, PartitionTransition transition)
    {
        if (transition.Build() is not { } record || !_changed.Add((topic.Name, index))) return false;
        Records.Add(record);
        return true;
    }
}
