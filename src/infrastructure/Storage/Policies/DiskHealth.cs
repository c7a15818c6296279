using KafkaCompatBroker.Storage.Disks;

namespace KafkaCompatBroker.Storage.Policies;

/// <summary>Judges the disk of one log directory from successive samples of its calls. Pure and not thread-safe.</summary>
/// <param name="stallTimeoutMs">How long calls may hang without any completing; 0 for ever.</param>
public sealed class DiskHealth(long stallTimeoutMs)
{
    // A disk that was slow a moment ago probably still is, and finding out costs a thread that serves sockets.
    private const long SlowForMs = 1_000;

    // A process that was not scheduled has learned nothing about its disk.
    private const long SampleIntervalMsMax = 250;

    private long _slowMsLeft;
    private long _writesHungMs;
    private long _syncsHungMs;

    /// <summary>Whether writes must be kept off the threads that serve sockets.</summary>
    public bool IsSlow => _slowMsLeft > 0 || IsStalled;

    /// <summary>Whether writes or syncs hang, and none of their kind has completed for the timeout.</summary>
    public bool IsStalled => stallTimeoutMs > 0 && Math.Max(_writesHungMs, _syncsHungMs) >= stallTimeoutMs;

    /// <summary>Whether that has been so for a fifth of the timeout, which leaves the other brokers time to test their own disks.</summary>
    public bool IsHanging => stallTimeoutMs > 0 && Math.Max(_writesHungMs, _syncsHungMs) > stallTimeoutMs / 5;

    /// <summary>Takes a sample.</summary>
    /// <param name="writes">Appends and truncations.</param>
    /// <param name="syncs">Syncs; they never run on a thread that serves sockets, so they may be slow.</param>
    /// <param name="hasLongWrites">Whether several writes in a row took long.</param>
    /// <param name="elapsedMs">Time since the sample before.</param>
    public void Update(in CallSample writes, in CallSample syncs, bool hasLongWrites, long elapsedMs)
    {
        elapsedMs = Math.Min(elapsedMs, SampleIntervalMsMax);
        _slowMsLeft = writes.HasOverrun || hasLongWrites ? SlowForMs : _slowMsLeft - elapsedMs;
        _writesHungMs = writes is { HasOverrun: true, HasProgress: false } ? _writesHungMs + elapsedMs : 0;
        _syncsHungMs = syncs is { HasOverrun: true, HasProgress: false } ? _syncsHungMs + elapsedMs : 0;
    }
}
