using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Tidy.Tests;

/// <summary>
/// The wall clock steps, so NowMs is always monotonic, and WallClockMs always Unix time. tests/proofs/clock-steps/run tries that out.
/// </summary>
public sealed partial class ClockTests
{
    private const string WallClock = @"(?:\b_?[wW]allClockMs\b(?:\(\))?|UtcNow(?:\(\))?\.ToUnixTimeMilliseconds\(\))";
    private const string MonotonicClock = @"\b(?:_?[nN]owMs|MonotonicMs|TickCount64)\b";
    private const string Receiver = @"[\w.()!?]*?";
    private const string Gets = @"(?:\(\))?(?: \{ [a-z; ]+ \})?(?: =>?| \?\?=|:)\s+(?:\(\) => )?";
    private const string SaysUnixTime = @"\w*(?:[wW]allClock|[tT]imestamp)\w*";

    // Storage has one clock, for the times in its files and for its schedules, which follow a step.
    private static IEnumerable<SourceFile> OutsideStorage => Repository.ProductSources.Except(Repository.SourcesOf("Storage"));

    [Fact]
    public void No_clock_gets_the_name_of_the_other() => Assert.Empty(Find(Repository.ProductSources, SwappedName()));

    [Fact]
    public void A_variable_that_keeps_a_reading_of_the_wall_clock_says_so() => Assert.Empty(Find(OutsideStorage, UnnamedReading()));

    [Fact]
    public void No_deadline_is_made_from_the_wall_clock_unless_its_name_says_so() => Assert.Empty(Find(OutsideStorage, UnnamedDeadline()));

    private static IEnumerable<string> Find(IEnumerable<SourceFile> files, Regex mistake) =>
        from file in files from found in mistake.Matches(file.Text) select $"{file.Path}: {found.Value}";

    [GeneratedRegex($"{MonotonicClock}{Gets}{Receiver}{WallClock}|{WallClock}{Gets}{Receiver}{MonotonicClock}")]
    private static partial Regex SwappedName();

    // Locals, private fields and computed properties. The properties of stored state keep their own names.
    [GeneratedRegex($@"(?:\b(?:long\?? |var )|\b(?=_))(?!{SaysUnixTime})\w+{Gets}{Receiver}{WallClock};")]
    private static partial Regex UnnamedReading();

    [GeneratedRegex($@"(?:{WallClock} \+ [\w.(]+|Deadlines\.After\({Receiver}{WallClock})(?<!{SaysUnixTime} =\s[^;{{]*)")]
    private static partial Regex UnnamedDeadline();
}
