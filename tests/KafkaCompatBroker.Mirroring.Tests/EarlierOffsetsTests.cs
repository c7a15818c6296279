using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Restores;

namespace KafkaCompatBroker.Mirroring.Tests;

/// <summary>One group copies input to middle, and another middle to results. The restored point lacks the newest results.</summary>
public sealed class EarlierOffsetsTests
{
    [Theory]
    [InlineData(10, 100, 10, false)]
    [InlineData(11, 0, 11, true)]
    [InlineData(100, 0, 100, true)]
    public void Groups_begin_at_the_start_if_what_one_must_read_again_was_deleted(long start, long first, long second, bool isNamed)
    {
        Problems report = new();
        EarlierOffsets earlier = new([PointOf(100, 10, middleStart: 0, problem: null)], [], report);

        var groups = earlier.Choose(PointOf(120, 100, start, "no leader"));

        Assert.Equal([first, second], groups.Select(static group => group.Offsets[0].Offset));
        Assert.Equal(isNamed, report.Text.Contains("middle-0", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("created anew", true)]
    [InlineData("created anew", false)]
    [InlineData("deleted", true)]
    [InlineData("without its group", true)]
    public void So_they_do_if_the_topic_or_its_group_was_deleted(string middle, bool hadGroup)
    {
        Point point = PointOf(120, 100, middleStart: middle == "created anew" ? 0 : 100, "no leader");
        point = middle switch
        {
            "created anew" => point with { Topics = [point.Topics[0], point.Topics[1] with { Id = new(2, 2) }, point.Topics[2]] },
            "deleted" => point with { Topics = [point.Topics[0], point.Topics[2]] },
            _ => point with { Groups = [point.Groups[0]] },
        };
        Point before = PointOf(100, 10, middleStart: 0, problem: null);
        EarlierOffsets earlier = new([hadGroup ? before : before with { Groups = [before.Groups[0]] }], [], new Problems());

        Assert.Equal(0, earlier.Choose(point)[0].Offsets[0].Offset);
    }

    private static Point PointOf(long first, long second, long middleStart, string? problem) => new("c", first,
    [
        new("input", new(1, 1), [new(0, first)]), new("middle", new(1, 2), [new(middleStart, first)]),
        new("results", new(1, 3), [new(0, 10) { Problem = problem }]),
    ])
    {
        Groups = [new("first", false, [new("input", 0, first, "")]), new("second", false, [new("middle", 0, second, "")])],
    };

    private sealed class Problems() : CopyReport(isDryRun: false)
    {
        public string Text { get; private set; } = "";

        public override long NowMs => 0;

        public override void Problem(string text) => Text += text;

        public override void Warn(string text) => Assert.Contains("To repeat the work", text, StringComparison.Ordinal);

        public override void Say(string line) => throw new NotSupportedException();

        public override void ShowProgress(Func<string>? text) => throw new NotSupportedException();

        public override void Pause(int ms) => throw new NotSupportedException();

        public override string? Attempt(Action work) => throw new NotSupportedException();
    }
}
