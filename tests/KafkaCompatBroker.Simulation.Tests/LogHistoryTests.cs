using KafkaCompatBroker.Simulation.Logs;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Some thousand histories of logs; the console runner takes any number. A failure names the command that repeats it.</summary>
[Trait("Group", "Slow")]
public sealed class LogHistoryTests
{
    private const ulong Seeds = 3_000;

    [Fact]
    public void Every_history_keeps_the_required_records_and_becomes_idle()
    {
        long records = 0;
        for (ulong seed = 0; seed < Seeds; seed++)
        {
            LogResult result = LogSimulator.Run(seed);
            Assert.True(result.Violation is null, $"logs --seeds {seed}-{seed}: {result.Violation}");
            records += result.Records;
        }

        Assert.True(records > 50_000, $"{records} records say little");
    }

    [Fact]
    public void Histories_on_real_files_keep_it_too()
    {
        for (ulong seed = 0; seed < 40; seed++)
        {
            string home = Directory.CreateTempSubdirectory("kcb-logs-").FullName;
            try
            {
                LogResult result = LogSimulator.Run(seed, home: home);
                Assert.True(result.Violation is null, $"seed {seed} on real files: {result.Violation}");
            }
            finally
            {
                Directory.Delete(home, recursive: true);
            }
        }
    }

    [Fact]
    public void A_log_that_was_cut_behind_a_gap_can_be_moved() => Assert.Null(LogSimulator.Run(11740).Violation);

    [Fact]
    public void A_segment_that_a_truncation_has_removed_is_not_reported_as_lost() => Assert.Null(LogSimulator.Run(10912).Violation);

    [Fact]
    public void A_moved_log_does_not_pass_for_the_next_topic_of_its_name() => Assert.Null(LogSimulator.Run(7227).Violation);

    [Fact]
    public void One_seed_gives_one_history()
    {
        HashSet<string> histories = [];
        for (ulong seed = 0; seed < 50; seed++)
        {
            string history = string.Join('\n', LogSimulator.Run(seed).Acts);
            Assert.Equal(history, string.Join('\n', LogSimulator.Run(seed).Acts));
            histories.Add(history);
        }

        Assert.Equal(50, histories.Count);
    }
}
