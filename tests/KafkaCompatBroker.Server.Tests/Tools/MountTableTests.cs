using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Tests;

public sealed class MountTableTests
{
    [Theory]
    [InlineData("UUID=1\t/data/kafka ext4 nofail 0 2", "/data/kafka")]
    [InlineData("/dev/sdb /data/ xfs defaults", "/data")]
    [InlineData("#/dev/sdb /data xfs defaults", null)]
    [InlineData("/dev/sdb /dat xfs defaults", null)]
    [InlineData("/dev/sdb /second xfs defaults", null)]
    [InlineData("/dev/sda / ext4 defaults", null)]
    public void Only_an_unmounted_disk_of_a_log_directory_is_found(string line, string? expected) =>
        Assert.Equal(expected, MountTable.FindUnmounted(["/data/kafka", "/second/kafka"], [line], mounted: ["/second"]));
}
