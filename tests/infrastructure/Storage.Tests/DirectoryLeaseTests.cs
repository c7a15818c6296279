using System.Text;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Each lease stands for a machine, because it takes no lock that another could see.</summary>
public sealed class DirectoryLeaseTests : IDisposable
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(5);

    private readonly TestDirectory _directory = new();
    private readonly TaskCompletionSource<Exception> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public DirectoryLeaseTests() => File.WriteAllBytes(LockFile, []);

    private string LockFile => Path.Combine(_directory.Path, DirectoryLock.FileName);

    private string Content => Encoding.ASCII.GetString(SharedFile.ReadAllBytes(LockFile));

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_second_machine_is_kept_out_until_the_first_has_stopped()
    {
        using (DirectoryLease? first = Take(Short))
        {
            Assert.NotNull(first);
            Assert.Null(Take(TimeSpan.FromMilliseconds(400)));
        }

        Assert.Equal("", Content);
        using DirectoryLease? second = Take(Short);
        Assert.NotNull(second);
        Assert.False(_lost.Task.IsCompleted);
    }

    [Fact]
    public void The_lease_of_a_machine_that_has_crashed_is_taken_over()
    {
        string left = $"{Guid.NewGuid():N} {7:x16}\n";
        File.WriteAllText(LockFile, left);

        using DirectoryLease? next = Take(Short);

        Assert.NotNull(next);
        Assert.NotEqual(left[..32], Content[..32]);
    }

    [Fact]
    public async Task Of_two_machines_that_start_together_the_one_that_writes_last_wins()
    {
        Task<DirectoryLease?> first = Task.Run(() => Take(TimeSpan.FromSeconds(1)));
        await UntilAsync(() => Content.Length > 0);
        Overwrite();

        // On a machine that stalls for a second, it learns of that only at its next renewal.
        using DirectoryLease? lease = await first;
        if (lease is not null) await _lost.Task.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.StartsWith("other", Content, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_machine_that_has_lost_its_lease_stops_and_leaves_the_file_to_the_other()
    {
        using (DirectoryLease? lease = Take(Short))
        {
            // A renewal that has begun may overwrite the file once more.
            await UntilAsync(() =>
            {
                Overwrite();
                return _lost.Task.IsCompleted;
            });
        }

        Assert.Contains($"Another broker has taken {LockFile}", (await _lost.Task).Message, StringComparison.Ordinal);
        Assert.StartsWith("other", Content, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_is_away_for_a_while_costs_no_lease()
    {
        using DirectoryLease? lease = Take(Short);
        File.Move(LockFile, LockFile + ".away");
        await Task.Delay(10 * Short);
        File.Move(LockFile + ".away", LockFile);
        string before = Content;

        await UntilAsync(() => Content != before);
        Assert.False(_lost.Task.IsCompleted);
    }

    [Theory]
    [InlineData("nfs server:/data rw,vers=3,hard,nolock,proto=tcp,local_lock=all", true)]
    [InlineData("nfs4 server:/data rw,vers=4.2,hard,local_lock=posix", true)]
    [InlineData("nfs4 server:/data rw,vers=4.2,hard,local_lock=flock", false)]
    [InlineData("nfs4 server:/data rw,vers=4.2,hard,local_lock=none", false)]
    [InlineData("cifs //server/data rw,vers=3.1.1,nobrl,mfsymlinks", true)]
    [InlineData("cifs //server/nobrl rw,vers=3.1.1", false)]
    [InlineData("fuse.sshfs user@server:/data rw,user_id=0", true)]
    [InlineData("fuse.grpcfuse grpcfuse rw,user_id=0", false)]
    [InlineData("ext4 /dev/vdb rw,nolock", false)]
    public void Only_a_mount_that_hides_locks_needs_a_lease(string mount, bool isHidden)
    {
        string[] mounts = ["3 1 0:30 / / rw - nfs root:/ rw,nolock", $"36 3 0:52 / /my\\040data rw,relatime shared:7 - {mount}"];

        Assert.Equal(isHidden, MountLocks.AreHidden(mounts, "36"));
    }

    private DirectoryLease? Take(TimeSpan interval) => DirectoryLease.TryTake(LockFile, interval, _lost.SetResult);

    private void Overwrite()
    {
        using FileStream file = new(LockFile, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        file.Write("other"u8);
    }
}
