namespace KafkaCompatBroker.Tidy.Tests;

public sealed class ProofTests
{
    private const string Folder = "tests/proofs/";

    [Fact]
    public void The_command_before_a_release_runs_every_proof()
    {
        string[] words = Repository.Read(Folder + "all").Split([' ', '\n', '"']);

        // A proof is a script; a .sh file is a part of one.
        Assert.Empty(
            from path in Repository.FindFiles("*", Folder)
            where Repository.Read(path).StartsWith("#!", StringComparison.Ordinal) && Path.GetExtension(path) != ".sh"
            let name = path[Folder.Length..]
            where name != "all" && !words.Contains($"./{name}")
            select name);
    }
}
