namespace KafkaCompatBroker.Tools.Tests;

public sealed class TopicPatternTests
{
    private static readonly string[] Topics = ["a", "aa", "a.b", "a-b", "a.bc", "b", "c_1"];

    [Theory]
    [InlineData("a.b", false, "a.b", "")]
    [InlineData("a.b", true, "a.b a-b", "")]
    [InlineData("a.b,b.*", false, "a.b b", "")]
    [InlineData("a.b,b.*", true, "a.b a-b b", "")]
    [InlineData(" 'a, b' ", false, "a b", "")]
    [InlineData("\"a\"", false, "a", "")]
    [InlineData("a{1,2},b", false, "a aa b", "")]
    [InlineData("a|b", false, "a b", "")]
    [InlineData("c_1,,a-c,x.y", false, "c_1", "a-c x.y")]
    [InlineData("x,y.*", false, "", "")]
    public void A_legal_name_means_only_that_topic_and_an_expression_whole_names(string text, bool isAsKafka, string chosen, string missing)
    {
        TopicPattern pattern = new(text, isAsKafka);

        Assert.Equal((chosen, missing), (string.Join(' ', Topics.Where(pattern.Matches)), string.Join(' ', pattern.Unmatched(Topics))));
    }

    [Fact]
    public void A_period_is_no_wildcard_by_default_and_the_same_list_reads_the_same()
    {
        TopicPattern pattern = new("'a.b, c'");

        Assert.Equal((false, "a.b,c"), (pattern.Matches("a-b"), $"{pattern}"));
    }

    [Theory]
    [InlineData("a)|(b")]
    [InlineData("*")]
    public void An_invalid_expression_is_refused(string text) =>
        Assert.Equal($"{text} is an invalid regex.", Assert.Throws<ToolFailure>(() => new TopicPattern(text)).Message);
}
