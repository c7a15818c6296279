using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using KafkaCompatBroker.Host.Idle;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

public sealed partial class ResidentPagesTests
{
    private const int Readable = 1;
    private const int Writable = 2;
    private const int Private = 2;

    [BrokerExecutableFact]
    public async Task An_idle_node_lets_go_of_most_of_its_executable_and_serves_on()
    {
        using var node = new BrokerNode();
        await using var broker = await node.FormatAndStartAsync();
        long length = new FileInfo(Path.Combine(Requirements.BrokerHome, "kafka-broker")).Length;

        await UntilAsync(
            async () =>
            {
                // For heartbeats to bring back what they run.
                await Task.Delay(TimeSpan.FromSeconds(3));
                return ResidentBytes(broker.Id, "kafka-broker");
            },
            resident => resident < length / 4,
            resident => $"{resident} of {length} bytes are resident; is the list of benchmarks/idle-methods out of date?");

        await ConfluentClients.CreateTopicAsync(node.Bootstrap, "afterwards");
        await broker.StopAsync();
    }

    [Fact]
    public void Only_the_changed_pages_of_a_released_file_stay_and_all_read_as_before()
    {
        int page = Environment.SystemPageSize, length = 5 * page;
        using var scratch = new ScratchDirectory();
        using var file = File.OpenHandle(scratch.Write("with  spaces", new string('.', length)));
        nint start = Map(0, length, Readable | Writable, Private, (int)file.DangerousGetHandle(), 0);
        Marshal.WriteByte(start, 2 * page, (byte)'x');
        Assert.Equal(0, Protect(start, length, Readable));
        string before = Marshal.PtrToStringUTF8(start, length);

        FilePages.Release(scratch["with  spaces"]);

        Assert.Equal(page, ResidentBytes(Environment.ProcessId, "with  spaces"));
        Assert.Equal(before, Marshal.PtrToStringUTF8(start, length));
        Assert.Equal(0, Unmap(start, length));
    }

    private static long ResidentBytes(int process, string name)
    {
        var mappings = Regex.Matches(File.ReadAllText($"/proc/{process}/smaps"), $@"/{name}\n(?:.*\n)*?Rss: +(\d+) kB");
        Assert.NotEmpty(mappings);
        return mappings.Sum(static mapping => 1024 * long.Parse(mapping.Groups[1].Value, CultureInfo.InvariantCulture));
    }

    [LibraryImport("libc", EntryPoint = "mmap")]
    private static partial nint Map(nint address, nint length, int protection, int flags, int file, nint offset);

    [LibraryImport("libc", EntryPoint = "mprotect")]
    private static partial int Protect(nint address, nint length, int protection);

    [LibraryImport("libc", EntryPoint = "munmap")]
    private static partial int Unmap(nint address, nint length);
}
