using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Simulation.Tests;

[Trait("Group", "Slow")]
public sealed class FileKindTests
{
    [Fact]
    public void The_manual_lists_every_kind_of_file_that_is_written_on_bad_days()
    {
        HashSet<string> names = DiskDirectory.CollectFileNames(() =>
        {
            for (ulong seed = 0; seed < 60; seed++)
            {
                LogSimulator.Run(seed, isWindows: true);
                ClusterSimulator.Run(seed, isTiered: seed % 4 == 0);
            }
        });

        Assert.NotEmpty(names);
        Assert.All(names, DocumentedFiles.Require);
    }
}
