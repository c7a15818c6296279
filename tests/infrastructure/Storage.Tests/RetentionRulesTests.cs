using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>The edges of the pure rules of retention. RetentionTests and AgeLimitTests show them on real logs.</summary>
public sealed class RetentionRulesTests
{
    private const long Day = 24 * 3_600_000L;
    private const long Now = TestLog.WallClockMs;

    [Theory]
    [InlineData(10, false, true)]
    [InlineData(9, false, false)]
    [InlineData(10, true, false)]
    public void A_closed_segment_is_deleted_once_the_log_starts_after_its_last_record(long logStartOffset, bool isActive, bool isDeleted) =>
        Assert.Equal(isDeleted, RetentionPolicy.IsBelowStart(new(UpperOffset: 10, SizeBytes: 100, isActive), logStartOffset));

    [Theory]
    [InlineData(-1, false)]
    [InlineData(0, true)]
    [InlineData(50, true)]
    [InlineData(51, false)]
    public void A_segment_is_deleted_if_the_retained_bytes_are_left_without_it(long retentionBytes, bool isDeleted) => Assert.Equal(
        isDeleted, RetentionPolicy.IsTooMuch(new(10, 100, false), TestLog.Config() with { RetentionBytes = retentionBytes }, 150));

    [Fact]
    public void The_announced_time_of_expiry_is_the_last_at_which_a_segment_stays()
    {
        long[] periods = [0, Day, 7 * Day, 30 * Day];
        Assert.Empty(
            from retentionMs in periods
            from lateMs in periods
            let config = TestLog.Config() with { RetentionMs = retentionMs }
            let lastMs = AgeLimit.ExpiresAtMs(config, Now - lateMs, acceptedMs: Now, Now)!.Value
            from atMs in (long[])[lastMs, lastMs + 1]
            where AgeLimit.Of(config, ExpiryTime.At(atMs)).HasExpired(Now - lateMs, Now) != atMs > lastMs
            select (retentionMs, lateMs, atMs));
        Assert.Null(AgeLimit.ExpiresAtMs(TestLog.Config() with { RetentionMs = -1 }, Now, Now, Now));
    }

    [Theory]
    [InlineData(-1, 400 * Day, false)]
    [InlineData(0, 1, true)]
    [InlineData(Day, Day, false)]
    [InlineData(Day, Day + 1, true)]
    public void A_local_copy_expires_by_its_timestamp_even_if_it_was_just_accepted(long retentionMs, long ageMs, bool expires) =>
        Assert.Equal(expires, AgeLimit.OfLocalCopy(retentionMs, ExpiryTime.At(Now)).HasExpired(Now - ageMs, acceptedMs: Now));

    [Fact]
    public void A_date_in_the_future_is_waited_for_on_the_monotonic_clock_and_never_keeps_a_local_copy()
    {
        const long AcceptedMs = Now + (400 * Day);
        LogConfig config = TestLog.Config() with { RetentionMs = Day };
        FutureDate? noticed = AgeLimit.FindFutureDate(AcceptedMs, known: null, ExpiryTime.At(Now) with { NowMs = 5 });

        Assert.False(HasExpired(ExpiryTime.At(Now + (30 * Day)) with { NowMs = 5 + Day }));
        Assert.True(HasExpired(ExpiryTime.At(Now - (30 * Day)) with { NowMs = 6 + Day }));
        Assert.True(AgeLimit.OfLocalCopy(Day, ExpiryTime.At(Now)).HasExpired(timestampMs: 0, AcceptedMs));

        bool HasExpired(ExpiryTime now) => AgeLimit.Of(config, now).HasExpired(timestampMs: 0, AcceptedMs, noticed);
    }

    [Theory]
    [InlineData(-1, false)]
    [InlineData(0, true)]
    [InlineData(Now + FutureSegment.ToleranceMs, true)]
    [InlineData(Now + FutureSegment.ToleranceMs + 1, false)]
    public void A_time_of_acceptance_counts_unless_it_is_unknown_or_far_ahead(long acceptedMs, bool counts) =>
        Assert.Equal(counts, AgeLimit.IsPlausible(acceptedMs, ExpiryTime.At(Now)));
}
