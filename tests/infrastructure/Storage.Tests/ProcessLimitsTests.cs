using System.Runtime.InteropServices;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class ProcessLimitsTests
{
    private const int OpenFiles = 7;

    // The runtime of the tests has raised the limit already, unlike that of a native executable.
    [Fact]
    public void The_soft_limit_of_descriptors_is_raised_to_the_hard_one()
    {
        if (!OperatingSystem.IsLinux()) return;
        long[] limit = new long[2];
        Assert.Equal(0, GetLimit(OpenFiles, limit));
        Assert.Equal(0, SetLimit(OpenFiles, [limit[1] - 1, limit[1]]));
        Assert.Equal(limit[1] - 1, ProcessLimits.DescriptorsMax);

        ProcessLimits.RaiseDescriptorsMax();

        Assert.Equal(limit[1], ProcessLimits.DescriptorsMax);
    }

    [DllImport("libc", EntryPoint = "getrlimit")]
    private static extern int GetLimit(int resource, [Out] long[] limit);

    [DllImport("libc", EntryPoint = "setrlimit")]
    private static extern int SetLimit(int resource, long[] limit);
}
