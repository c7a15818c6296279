using System.Runtime.Versioning;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Metadata;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Files that the node may write but does not own, as on some shares. Only the owner may set their mode and their times.</summary>
[Trait("Group", "Slow")]
[SupportedOSPlatform("linux")]
public sealed class ForeignOwnerTests : IDisposable
{
    private const UnixFileMode OfEverybody = (UnixFileMode)0b111_111_111;

    private readonly TestDirectory _home = new();
    private readonly LocalFileStore _store;

    public ForeignOwnerTests()
    {
        File.SetUnixFileMode(_home.Path, OfEverybody);
        _store = new(_home.Path);
    }

    public void Dispose() => _home.Dispose();

    [RootFact]
    public void A_snapshot_is_written_although_it_cannot_be_made_read_only()
    {
        string name = SnapshotName.Of(SnapshotName.Bootstrap);
        CreateAsRoot(name + ".part");

        OtherUser.Run(() => new SnapshotWriter(_store, _home.Path, TimeProvider.System).Write(SnapshotName.Bootstrap, 0, 0, null, []));

        Assert.Equal([name], _store.FileNames(_home.Path));
        Assert.Equal(OfEverybody, File.GetUnixFileMode(Path.Combine(_home.Path, name)));
    }

    [RootFact]
    public void A_compacted_segment_that_cannot_take_the_age_of_its_sources_keeps_its_own()
    {
        string path = CreateAsRoot("00000000000000000000.log.cleaned");
        long createdMs = _store.ModifiedMs(path);

        OtherUser.Run(() => _store.SetModifiedMs(path, 1_000));

        Assert.Equal(createdMs, _store.ModifiedMs(path));
    }

    private string CreateAsRoot(string name)
    {
        string path = Path.Combine(_home.Path, name);
        File.WriteAllBytes(path, []);
        File.SetUnixFileMode(path, OfEverybody);
        return path;
    }
}
