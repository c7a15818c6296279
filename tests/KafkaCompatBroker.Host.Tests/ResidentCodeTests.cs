namespace KafkaCompatBroker.Host.Tests;

public sealed class ResidentCodeTests
{
    [Fact]
    public void Code_and_its_constants_are_kept_but_neither_segments_nor_writable_pages()
    {
        string[] maps =
        [
            "1000-3000 r--p 00000000 fe:00 12      /opt/my kafka/kafka-broker (deleted)",
            "3000-a000 r-xp 00002000 fe:00 12      /opt/my kafka/kafka-broker (deleted)",
            "a000-b000 rw-p 00009000 fe:00 12      /opt/my kafka/kafka-broker (deleted)",
            "b000-c000 r--s 00000000 fe:00 13      /data/t-0/00000000000000000000.log",
            "c000-d000 r--p 00000000 fe:00 14      /data/t-0/00000000000000000000.index",
            "d000-e000 r-xp 00000000 00:00 0 ",
            "e000-f000 r-xp 00000000 00:00 0       [vdso]",
        ];

        Assert.Equal([new(0x1000, 0x2000), new(0x3000, 0x7000)], ResidentCode.FindMappings(maps));
    }
}
