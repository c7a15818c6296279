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

    [Theory]
    [InlineData("/var/data,/mnt/missing", "/mnt/missing /var/data")]
    [InlineData("/one/data,/one/more", "/one/more /one/data")]
    [InlineData("/one/data,/two/a,/two/b", "/two/a /two/b")]
    [InlineData("/one/data,/mnt/missing", "/mnt/missing /")]
    [InlineData("/one/data,/two/deep/data", null)]
    [InlineData("/var/data,/mnt", null)]
    [InlineData("/var/data,/two", null)]
    [InlineData("/var/data", null)]
    public void Only_a_further_directory_that_is_missing_and_has_no_disk_of_its_own_is_found(string directories, string? expected)
    {
        Dictionary<string, int> devices = new() { ["/"] = 1, ["/var"] = 1, ["/mnt"] = 1, ["/one"] = 2, ["/two"] = 3 };

        var found = MountTable.FindShared(
            directories.Split(','), path => devices.ContainsKey(path.Replace('\\', '/')), path => $"{devices[path.Replace('\\', '/')]}");

        Assert.Equal(expected, found is var (missing, other) ? $"{missing} {other}" : null);
    }
}
