using System.Text.Json.Nodes;

namespace KafkaCompatBroker.Host.Tests;

public sealed class ScrubRunTests
{
    [Fact]
    public void Json_names_the_damaged_files_and_the_offsets_that_were_lost_earlier()
    {
        using ScratchDirectory scratch = new();
        Directory.CreateDirectory(scratch["orders-0"]);
        string damaged = scratch.Write("orders-0/00000000000000000000.log", new string('x', 100));
        scratch.Write("orders-0/00000000000000000007.log", "");
        scratch.Write("orders-0/00000000000000000002.3.lost", "");
        using StringWriter output = new();

        Assert.False(new ScrubRun(output, isJson: true).Run([scratch.Path]));

        JsonNode result = JsonNode.Parse(output.ToString())!;
        JsonNode finding = Assert.Single(result["findings"]!.AsArray())!;
        Assert.Equal((1, damaged), ((int)result["partitions"]!, (string)finding["path"]!));
        Assert.Equal("""[{"position":0,"bytes":100,"startOffset":0,"endOffset":7}]""", finding["damage"]!.ToJsonString());
        Assert.Equal((2, 4), ((int)result["lostEarlier"]![0]!["startOffset"]!, (int)result["lostEarlier"]![0]!["endOffset"]!));
    }
}
