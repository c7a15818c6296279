using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Host.Tests;

public sealed class YoungGenerationTests
{
    private const long MiB = 1024 * 1024;

    // The least that the runtime reports, however small the processor's cache is.
    private const long RuntimeBytes = 6 * MiB;

    [Theory]
    [InlineData(256, 96, false)]
    [InlineData(512, 96, false)]
    [InlineData(65_536, 2, false)]
    [InlineData(4_096, 16, true)]
    public void Only_a_node_with_many_processors_and_much_memory_enlarges_it(long limitMebibytes, int processors, bool expected) =>
        Assert.Equal(expected, YoungGeneration.ShouldEnlarge(Plan(limitMebibytes, processors), RuntimeBytes, Variables("PATH")));

    [Fact]
    public void A_large_cache_makes_it_unnecessary() =>
        Assert.False(YoungGeneration.ShouldEnlarge(Plan(4_096, 16), presentBytes: 48 * MiB, Variables("PATH")));

    [Theory]
    [InlineData("DOTNET_GCgen0size", false)]
    [InlineData("DOTNET_GCGen0MaxBudget", false)]
    [InlineData("DOTNET_gcServer", false)]
    [InlineData("DOTNET_GCConserveMemory", false)]
    [InlineData("DOTNET_GCHeapHardLimit", true)]
    [InlineData("DOTNET_GCHeapHardLimitPercent", true)]
    public void It_is_left_to_a_user_who_sets_more_than_a_limit(string variable, bool expected) =>
        Assert.Equal(expected, YoungGeneration.ShouldEnlarge(Plan(4_096, 16), RuntimeBytes, Variables(variable)));

    [Fact]
    public void The_second_start_gets_the_arguments_of_Main_and_not_those_of_the_process() =>
        Assert.Equal<string?>(["start", "", "a b", null], YoungGeneration.CommandLineOf(["start", "", "a b"]).Skip(1));

    [Theory]
    [InlineData("/usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2", true)]
    [InlineData("/opt/ld-builds/kafka-broker", false)]
    public void The_dynamic_loader_is_not_started_again(string program, bool isLoader) =>
        Assert.Equal(isLoader, YoungGeneration.IsLoader(program));

    private static MemoryPlan Plan(long limitMebibytes, int processors) => new(limitMebibytes * MiB / 4 * 3, processors);

    private static Dictionary<string, string> Variables(string name) => new() { [name] = "1" };
}
