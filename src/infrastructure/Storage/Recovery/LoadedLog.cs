using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>The parts of a log as its load has left them.</summary>
internal sealed record LoadedLog(
    SegmentList Segments, ProducerLog Producers, EpochLog Epochs, UnflushedEnds UnflushedEnds, RecoveryStateFile RecoveryState,
    ReplayMarks ReplayMarks)
{
    public LogVerdict Verdict { get; init; } = LogVerdict.Created;
}
